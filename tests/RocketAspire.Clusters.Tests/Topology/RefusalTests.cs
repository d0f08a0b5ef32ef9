using System.Collections.Immutable;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Clusters.Tests.Topology;

/// <summary>A topology that could not work is refused before anything starts, in lines that name the setting and both parties.</summary>
public sealed class RefusalTests
{
    [Theory]
    [InlineData(1, "dLegerPeers of broker-a: 1 nodes asked for; a group needs three at least, or it can't outlive the loss of one")]
    [InlineData(2, "dLegerPeers of broker-a: 2 nodes asked for; a group needs three at least, or it can't outlive the loss of one")]
    [InlineData(4, "dLegerPeers of broker-a: 4 nodes asked for; an even number outlives no more losses than 3 would: use an odd one")]
    [InlineData(11, "dLegerPeers of broker-a: 11 nodes asked for; allowed are 3, 5 and 7")]
    public void Too_few_or_an_even_number_of_DLedger_nodes(int nodes, string said) =>
        Assert.Equal([said], Refused(Plan([new DLedgerGroup("broker-a", nodes)])));

    [Fact]
    public void No_name_server() =>
        Assert.Equal(
            ["name servers: 0 asked for; allowed are 1 to 9"],
            Refused(ClusterPlan.Named("single", "c")! with { NameServers = 0 })
        );

    [Fact]
    public void A_synchronous_master_without_slaves() =>
        Assert.Equal(
            ["brokerRole of broker-a: SYNC_MASTER without a slave could never answer; give it a slave or use Replication.Async"],
            Refused(Plan(ClusterPlan.MasterSlave(1, 0, Replication.Sync)))
        );

    [Fact]
    public void Two_groups_of_one_name() =>
        Assert.Equal(
            ["brokerName broker-a: 2 groups have it; each needs its own"],
            Refused(Plan([new DLedgerGroup("broker-a", 3), new MasterSlaveGroup("broker-a", 0, Replication.Async)]))
        );

    [Theory]
    [InlineData("settingOfTomorrow", null)]
    [InlineData("flushDiskTypo", "flushDiskTypo of broker-a: is not known; did you mean flushDiskType?")]
    public void Apaches_nodes_may_read_keys_that_are_newer_than_the_catalogue(string key, string? said)
    {
        var plan = ClusterPlan.Named("single", "c")! with { Settings = [new BrokerSetting(null, key, "1")] };
        var topology = TopologyPlanner.Place(plan, new HostsPlacement(["10.0.0.1"], plan.Groups), out var problems);
        Assert.Equal(said is null ? [] : [said], problems);
        if (said is null) Assert.Equal("1", topology!.Brokers.Single().Conf.Get(key));
        Assert.Single(Refused("single", new BrokerSetting(null, key, "1")));
    }

    [Theory]
    [InlineData("2m-noslave", "broker-b", "brokerName", "broker-a",
        "brokerId of broker-b: broker-a is already brokerId 0 of broker-a; at the name server one would replace the other")]
    [InlineData("2m-noslave", "broker-b", "listenPort", "10912",
        "listenPort of broker-b: the listen port 10912 is also the HA port (listenPort + 1) of broker-a")]
    [InlineData("2m-noslave", "broker-b", "listenPort", "10913",
        "listenPort of broker-b: the VIP port (listenPort - 2) 10911 is also the listen port of broker-a")]
    [InlineData("single", "broker-a", "haListenPort", "9876",
        "haListenPort of broker-a: the HA port 9876 is also the listen port of namesrv-1")]
    [InlineData("2m-noslave", "broker-b", "storePathRootDir", "/data/broker-a/store/",
        "storePathRootDir of broker-b: broker-a has the same store; two brokers in one store destroy it")]
    [InlineData("single", "broker-a", "brokerRole", "MASTER",
        "brokerRole of broker-a: 'MASTER' is not ASYNC_MASTER or SYNC_MASTER or SLAVE")]
    [InlineData("single", null, "flushDiskTypo", "SYNC_FLUSH",
        "flushDiskTypo of broker-a: is not known; did you mean flushDiskType?")]
    [InlineData("2m-noslave", "broker-c", "slaveTimeout", "1",
        "slaveTimeout of broker-c: there is no such broker; there are broker-a, broker-b")]
    [InlineData("single", "broker-a", "brokerRole", "SLAVE",
        "brokerId of broker-a: a SLAVE needs a number above 0; 0 is its master's")]
    public void A_setting_that_could_not_work(string topology, string? broker, string key, string value, string said) =>
        Assert.Equal([said], Refused(topology, new(broker, key, value)));

    [Fact]
    public void A_port_beyond_the_last()
    {
        Assert.Null(
            TopologyPlanner.Place(ClusterPlan.Named("single", "c")!, new LocalPlacement("127.0.0.1", 60_000, "/data"), out var problems)
        );
        Assert.Contains("listenPort of namesrv-1: '69876' is not a whole number from 1 to 65535", problems);
    }

    private static ClusterPlan Plan(ImmutableArray<BrokerGroup> groups) => new() { ClusterName = "c", NameServers = 1, Groups = groups };

    private static IReadOnlyList<string> Refused(string topology, BrokerSetting setting) =>
        Refused(ClusterPlan.Named(topology, "c")! with { Settings = [setting] });

    private static IReadOnlyList<string> Refused(ClusterPlan plan)
    {
        Assert.Null(TopologyPlanner.Place(plan, new LocalPlacement("127.0.0.1", 0, "/data"), out var problems));
        return problems;
    }
}
