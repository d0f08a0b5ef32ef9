using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Topology;

/// <summary>Groups whose masters controllers appoint, which run inside the name servers.</summary>
public sealed class ControllerTests
{
    private const string Controllers = "127.0.0.1:9886;127.0.0.1:9887;127.0.0.1:9888";

    /// <summary>As in Apache's files of <c>conf/controller</c>, with the settings that keep what was acknowledged.</summary>
    [Fact]
    public void Apaches_nodes_get_the_settings_of_controller_mode()
    {
        var placed = Placed.Of(ClusterPlan.Named("controller", "c")!, new ApachePlacement(new(5, 5, 0), "127.0.0.1", 0, "/data"));
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(
                [
                    "enableControllerInNamesrv=true",
                    "controllerDLegerGroup=c-controllers",
                    "controllerDLegerPeers=n0-127.0.0.1:9886;n1-127.0.0.1:9887;n2-127.0.0.1:9888",
                    $"controllerDLegerSelfId=n{i}",
                    $"controllerStorePath=/data{Path.DirectorySeparatorChar}namesrv-{i + 1}/controller",
                ],
                placed.NameServers[i].Conf.Lines.Select(Text).Where(IsOfControllers)
            );
            Assert.Equal(
                [
                    "flushDiskType=SYNC_FLUSH",
                    "enableControllerMode=true",
                    "controllerAddr=" + Controllers,
                    "brokerRole=SLAVE",
                    "brokerId=-1",
                    "totalReplicas=3",
                    "allAckInSyncStateSet=true",
                    "minInSyncReplicas=2",
                ],
                placed.Brokers[i].Conf.Lines.Select(Text).SkipWhile(static line => !line.StartsWith("flush", StringComparison.Ordinal))
            );
            Assert.Single(placed.Brokers[i].Conf.Lines.Select(Text), "registerNameServerPeriod=10000");
        }

        static string Text(PropertyLine line) => $"{line.Key}={line.Value}";

        static bool IsOfControllers(string line) => line.Contains("ontroller", StringComparison.Ordinal);
    }

    [Fact]
    public void Our_own_nodes_get_the_list_of_their_group_too()
    {
        var placed = Placed.Of(ClusterPlan.Named("controller", "c")!, new LocalPlacement("127.0.0.1", 0, "/data"));
        foreach (var broker in placed.Brokers)
        {
            Assert.Equal(Controllers, broker.Conf.Get("controllerAddr"));
            Assert.Equal("n0-127.0.0.1:10931;n1-127.0.0.1:11931;n2-127.0.0.1:12931", broker.Conf.Get("dLegerPeers"));
            Assert.Equal(broker.Name[^2..], broker.PeerName);
            Assert.Equal((false, "127.0.0.1:14911"), (broker.IsDLedger, broker.LeaderAddress));
            Assert.Null(broker.Conf.Get("allAckInSyncStateSet"));
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 3)]
    [InlineData(4, 3)]
    [InlineData(9, 9)]
    public void An_odd_number_of_name_servers_has_controllers(int nameServers, int controllers)
    {
        var plan = ClusterPlan.Named("controller", "c")! with { NameServers = nameServers };
        var placed = Placed.Of(plan, new LocalPlacement("127.0.0.1", 0, "/data"));
        Assert.Equal(controllers, placed.NameServers.Count(static n => n.Conf.Get("enableControllerInNamesrv") == "true"));
        Assert.All(placed.Brokers, broker => Assert.Equal(controllers, broker.Conf.Get("controllerAddr")!.Split(';').Length));
        Assert.Equal(placed.Ports().Count(), placed.Ports().Select(static p => p.Port).Distinct().Count());
    }

    [Fact]
    public void Only_groups_that_need_controllers_bring_them()
    {
        foreach (var name in ClusterPlan.Names.Where(static name => name != "controller"))
        {
            var placed = Placed.Of(ClusterPlan.Named(name, "c")!, new LocalPlacement("127.0.0.1", 0, "/data"));
            Assert.All(placed.NameServers, static server => Assert.Null(server.Conf.Get("enableControllerInNamesrv")));
        }
    }

    [Fact]
    public void A_release_without_controllers_and_a_group_that_outlives_nothing_are_refused()
    {
        var plan = ClusterPlan.Named("controller", "c")!;
        Assert.Null(TopologyPlanner.Place(plan, new ApachePlacement(new(4, 9, 8), "127.0.0.1", 0, "/data"), out var problems));
        Assert.Equal(
            ["controller group broker-a: this release of RocketMQ has no controllers; use 5.0 or later, or a DLedger group"],
            problems
        );
        plan = plan with { Groups = [new ControllerGroup("broker-a", 2)] };
        Assert.Equal(["controller group broker-a: 2 nodes asked for; allowed are 3, 5 and 7"], plan.Problems(runsApache: false));
    }
}
