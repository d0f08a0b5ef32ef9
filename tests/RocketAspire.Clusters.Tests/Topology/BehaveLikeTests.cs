using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Topology;

/// <summary><c>--behave-like</c>: what it writes into the files of the embedded nodes, and where it is refused.</summary>
public sealed class BehaveLikeTests
{
    [Theory]
    [InlineData("4.9", "2m-2s-sync", false)]
    [InlineData("4.9", "dledger", false)]
    [InlineData("5.3", "2m-2s-sync", true)]
    [InlineData("5.3", "controller", true)]
    [InlineData("5.5", "dledger", true)]
    public void Each_node_gets_the_release_and_the_published_defaults_in_a_clean_file(string release, string topology, bool hasProxy)
    {
        var placed = TopologyPlanner.Place(ClusterPlan.Named(topology, "c")!, Embedded(release), out _)!;

        var files = placed.NameServers.Select(n => (n.Name, n.Conf)).Concat(placed.Brokers.Select(b => (b.Name, b.Conf))).ToList();
        Assert.All(files, file => Assert.Equal(release, file.Conf.Get("behaveLike")));
        Assert.All(files, file => Assert.Equal("127.0.0.1", file.Conf.Get("bindAddress")));
        Assert.All(placed.Brokers, broker => Assert.Equal("true", broker.Conf.Get("enablePropertyFilter")));
        Assert.All(placed.Brokers, broker => Assert.Equal(hasProxy ? "true" : null, broker.Conf.Get("recallMessageEnable")));
        Assert.Empty(RocketMQLint.Check(files).Select(remark => remark.ToString()));
        Assert.Equal(hasProxy, placed.Proxy is not null);
        Assert.All(placed.Brokers, broker => Assert.Equal(hasProxy ? "true" : null, broker.Conf.Get("enableRetryTopicV2")));
    }

    [Theory]
    [InlineData("5.3", "dledger", true)]
    [InlineData("5.5", "dledger", false)]
    [InlineData("5.5", "controller", false)]
    public void Only_with_5_5_an_electing_group_has_no_shared_address(string release, string topology, bool isShared)
    {
        var placed = TopologyPlanner.Place(ClusterPlan.Named(topology, "c")!, Embedded(release), out _)!;

        Assert.All(placed.Brokers, broker => Assert.Equal(isShared, broker.LeaderAddress is not null));
    }

    [Fact]
    public void A_plan_with_what_the_release_lacks_is_refused()
    {
        Assert.Null(TopologyPlanner.Place(ClusterPlan.Named("controller", "c")!, Embedded("4.9"), out var controllers));
        Assert.Null(TopologyPlanner.Place(SingleWith("aclEnable", "true"), Embedded("5.3"), out var acl));

        Assert.Contains("has no controllers", Assert.Single(controllers), StringComparison.Ordinal);
        Assert.Contains("has no ACL 1.0", Assert.Single(acl), StringComparison.Ordinal);
    }

    [Fact]
    public void The_setting_is_never_written_for_nodes_of_Apache()
    {
        var plan = SingleWith("behaveLike", "5.3");
        Placement[] placements =
            [new ApachePlacement(new(5, 3, 3), "127.0.0.1", 0, "/data"), new HostsPlacement(["10.0.0.1"], plan.Groups)];

        Assert.All(placements, placement =>
        {
            Assert.Null(TopologyPlanner.Place(plan, placement, out var problems));
            Assert.Contains("only the embedded engine reads it", Assert.Single(problems), StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("behave-like=5", "'5' is not allowed; allowed: 4.9, 5.3, 5.5")]
    [InlineData("behave-like=5.3 engine=container", "only the embedded engine takes it")]
    [InlineData("engine=distribution behave-like=4.9", "only the embedded engine takes it")]
    [InlineData("behave-like=4.9 proxy=true", "RocketMQ 4.9 has no proxy")]
    [InlineData("behave-like=5.3 publish=compose output-path=out", "has no meaning with --publish")]
    public void The_switch_is_refused_where_it_would_be_ignored(string switches, string expected)
    {
        var given = switches.Split(' ').Select(text => text.Split('=')).Select(pair => new GivenSetting(pair[0], "--" + pair[0], pair[1]));

        var refused = Assert.Throws<RocketMQSettingException>(() => PublishRequest.From(RocketMQSettings.Read([.. given])));

        Assert.StartsWith("--behave-like: " + expected, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("behaveLike=6", "error behaveLike: '6' is not 4.9 or 5.3 or 5.5")]
    [InlineData("behaveLike=5.3\naclEnable=true", "error aclEnable: can't be used with behaveLike=5.3")]
    [InlineData("behaveLike=4.9\ntimerMaxDelaySec=60", "warning timerMaxDelaySec: has no effect with behaveLike=4.9")]
    public void The_linter_names_the_lines_that_do_not_fit_the_release(string text, string expected)
    {
        var remarks = RocketMQLint.Check([("broker.conf", PropertiesFile.Parse(text))]);

        Assert.Contains(remarks, remark => remark.ToString().Contains(expected, StringComparison.Ordinal));
    }

    private static EmbeddedPlacement Embedded(string release) => new("127.0.0.1", 0, "/data", release: ImitatedRelease.Find(release));

    private static ClusterPlan SingleWith(string key, string value) =>
        ClusterPlan.Named("single", "c")! with { Settings = [new BrokerSetting(null, key, value)] };
}
