using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Protocol.Config;

namespace RocketAspire.TestSupport;

/// <summary>Plans for the clusters of tests: one name server, and brokers with small files.</summary>
public static class TestPlans
{
    private const string SmallFiles = "mappedFileSizeCommitLog=16777216\nmaxHashSlotNum=1000\nmaxIndexNum=4000\n";

    /// <summary>For tests that count on each acknowledgement: on a busy machine, a slave can need more than the default of 1 s.</summary>
    internal static BrokerSetting LongSlaveTimeout { get; } = new(null, "slaveTimeout", "3000");

    /// <summary>The same for a test server.</summary>
    public static Dictionary<string, string> WithLongSlaveTimeout => new() { [LongSlaveTimeout.Key] = LongSlaveTimeout.Value };

    /// <param name="settings">Further lines of each broker.conf.</param>
    internal static ClusterPlan Of(IEnumerable<BrokerGroup> groups, string settings = "") => new()
    {
        ClusterName = "DefaultCluster",
        NameServers = 1,
        Groups = [.. groups],
        Settings = [.. PropertiesFile.Parse(SmallFiles + settings).Lines.Select(static l => new BrokerSetting(null, l.Key, l.Value))],
    };

    internal static BrokerGroup Master(string name) => new MasterSlaveGroup(name, 0, Replication.Async);

    /// <summary>Without an address that moves with a group's leader, clients find the leader at its own address, as with Apache.</summary>
    internal static PlacedCluster WithoutLeaderAddress(this PlacedCluster placed)
    {
        var brokers = placed.Topology.Brokers.Select(static node => node with { LeaderPort = null });
        return placed with { Topology = placed.Topology with { Brokers = [.. brokers] } };
    }
}
