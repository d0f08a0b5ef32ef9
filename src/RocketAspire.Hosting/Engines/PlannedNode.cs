using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Hosting.Engines;

/// <param name="Name">Its name in the plan and its folder; its resource may have the cluster's name in front.</param>
/// <param name="Broker">Null for a name server.</param>
internal sealed record PlannedNode(string Name, string Host, int Port, string ConfigFile, RocketMQNodeIdentity Identity, BrokerNode? Broker)
{
    public string DataPath => Identity.Cluster.DataPath;

    /// <summary>The arguments that give its group an address of the leader; none where the group has no such address.</summary>
    public IEnumerable<string> LeaderArguments => Broker?.LeaderAddress is { } leader ? ["--leader-address", leader] : [];

    /// <summary>Name servers first, each group's master before its slaves.</summary>
    public static List<PlannedNode> AllOf(RocketMQClusterResource cluster) => cluster.Topology is not { } topology ? [] :
    [
        .. topology.NameServers.Select(n => new PlannedNode(n.Name, n.Host, n.Port, DataFolder.ConfigFile(cluster.DataPath, n),
            new(cluster, "NAMESRV", n.Address, IsNameServer: true, PeerName: "", Faults: null), Broker: null)),
        .. topology.Brokers.Select(b => new PlannedNode(b.Name, b.Host, b.ListenPort, DataFolder.ConfigFile(cluster.DataPath, b),
            new(cluster, b.Role, b.Address, IsNameServer: false, b.PeerName, Faults: null), b)),
    ];
}
