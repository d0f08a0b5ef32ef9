using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Topology;

/// <summary>What Apache's nodes are given on one machine.</summary>
public sealed class ApachePlacementTests
{
    [Fact]
    public void Nothing_is_written_that_the_release_does_not_read()
    {
        foreach (var topology in ClusterPlan.Names.Where(static name => name != "controller"))
        {
            var placed = Place(topology, new ApacheRelease(4, 9, 8));
            var keys = placed
                .Brokers.SelectMany(b => b.Conf.Lines.Select(l => BrokerConf.Find(l.Key)!))
                .Concat(placed.NameServers.SelectMany(n => n.Conf.Lines.Select(l => NameServerConf.Find(l.Key)!)));
            Assert.All(keys, key => Assert.True(key.Versions.HasFlag(ConfVersions.V4), key.Name));
        }

        Assert.Contains(Place("2m-2s-sync", new ApacheRelease(5, 3, 1)).Brokers[0].Conf.Lines, l =>
            l.Key == BrokerConf.InSyncReplicas.Name
        );
    }

    [Fact]
    public void A_group_has_no_address_of_its_own_and_what_the_user_asks_for_is_written_all_the_same()
    {
        Assert.All(Place("dledger", new ApacheRelease(5, 3, 1)).Brokers, b => Assert.Null(b.LeaderPort));
        var plan = ClusterPlan.Named("single", "c")!;
        plan = plan with { Settings = plan.Settings.Add(new BrokerSetting(null, BrokerConf.RecallMessageEnable.Name, "true")) };
        var placed = TopologyPlanner.Place(plan, new ApachePlacement(new(4, 9, 8), "127.0.0.1", 0, "/data"), out _)!;
        Assert.Equal("true", placed.Brokers[0].Conf.Get(BrokerConf.RecallMessageEnable.Name));
    }

    /// <summary>A killed node of 5.x then dispatches all messages that its queues lack; 4.9 always does.</summary>
    [Fact]
    public void DLedger_nodes_of_5_find_out_where_their_queues_end()
    {
        const string Key = "recheckReputOffsetFromCq";
        Assert.All(Place("dledger", new ApacheRelease(5, 0, 0)).Brokers, b => Assert.Equal("true", b.Conf.Get(Key)));
        Assert.All(Place("dledger", new ApacheRelease(4, 9, 8)).Brokers, b => Assert.Null(b.Conf.Get(Key)));
        Assert.All(Place("2m-2s-sync", new ApacheRelease(5, 3, 3)).Brokers, b => Assert.Null(b.Conf.Get(Key)));
        var own = TopologyPlanner.Place(ClusterPlan.Named("dledger", "c")!, new LocalPlacement("127.0.0.1", 0, "/data"), out _)!;
        Assert.All(own.Brokers, b => Assert.Null(b.Conf.Get(Key)));
    }

    [Theory]
    [InlineData("apache/rocketmq:4.9.8", null)]
    [InlineData("apache/rocketmq:5.1.4", null)]
    [InlineData("apache/rocketmq:5.2.0", "true")]
    [InlineData("10.5.3.3:5000/apache/rocketmq:5.5.0-alpine", "true")]
    [InlineData("10.5.3.3:5000/apache/rocketmq:latest", null)]
    public void Brokers_of_a_release_with_unambiguous_retry_topics_use_them(string image, string? value)
    {
        var request = new PublishRequest(PublishTarget.Compose, "x", [], null, 0) { Containers = new() { Image = image } };

        var files = PublishedCluster.Make(request, ClusterPlan.Named("single", "c")!).Files;

        Assert.Equal(value is not null, files.Any(static file => file.Text.Contains("enableRetryTopicV2=true", StringComparison.Ordinal)));
        if (ApacheRelease.OfImage(image) is { } release)
            Assert.Equal(value, Place("single", release).Brokers[0].Conf.Get(BrokerConf.EnableRetryTopicV2.Name));
    }

    private static ClusterTopology Place(string topology, ApacheRelease release) =>
        Placed.Of(ClusterPlan.Named(topology, "c")!, new ApachePlacement(release, "127.0.0.1", 0, "/data"));
}
