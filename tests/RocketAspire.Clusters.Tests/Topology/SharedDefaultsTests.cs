using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Topology;

/// <summary>Compares local brokers with published ones. <c>SameClusterTests</c> compares AppHost, tool and test server.</summary>
public sealed class SharedDefaultsTests
{
    private static readonly (string Keys, string Reason)[] Differences =
    [
        ("namesrvAddr listenPort brokerIP1 brokerIP2 bindAddress dLegerPeers controllerAddr storePathRootDir storePathCommitLog",
            "addresses and folders belong to the machine"),
        ("fileReservedTime diskSpaceCleanForciblyRatio diskSpaceWarningLevelRatio", "retention depends on the host's disk"),
        ("metricsExporterType metricsPromExporterHost metricsPromExporterPort", "only Prometheus sees them"),
        ("commitLogRecoverMaxNum", "only a store that rocketmq recover has filled has a log without queues"),
        ("timerEnableRetryUntilSuccess", "it avoids a defect of Apache, and groups that were published without it don't get it"),
        ("enableLmq enableMultiDispatch", "they move the offsets of kept data to another file, so they come with the first Lite topic"),
    ];

    private static readonly (string Keys, string Reason)[] DifferencesOfOurEngine =
    [
        ("behaveLike commitLogSizeLimit", "Apache's broker doesn't have them"),
        ("recheckReputOffsetFromCq", "it avoids a defect that the engine doesn't have"),
    ];

    private static readonly (string Keys, string Reason)[] DifferencesOfOurControllers =
    [
        ("dLegerGroup dLegerSelfId brokerRole brokerId totalReplicas allAckInSyncStateSet minInSyncReplicas",
            "the engine's nodes acknowledge by majority, which these settings make Apache's do"),
    ];

    private static readonly (string Keys, string Reason)[] DifferencesWithoutRelease =
    [
        ("enableRetryTopicV2", "it renames the retry topics of kept data, and a publish without a release leaves it off too"),
    ];

    [Fact]
    public void Each_difference_from_a_published_broker_has_a_reason_and_each_reason_is_needed()
    {
        var found = (
            from topology in ClusterPlan.Names
            from release in ImitatedRelease.All
            where topology != "controller" || release.Release.HasPop
            let plan = ClusterPlan.Named(topology, "c")!
            from target in Enum.GetValues<PublishTarget>()
            let published = Publish(plan, target, release.Release)
            from placement in LocalPlacements(release)
            from pair in TopologyPlanner.Place(plan with { IsDataTemporary = true }, placement, out _)!.Brokers.Zip(published.Brokers)
            from key in DifferingKeys(pair.First.Conf, pair.Second.Conf, release.Release)
            select (Key: key, HasReason: Allowed(placement, pair.First).Contains(key))).ToList();

        Assert.Empty(found.Where(static one => !one.HasReason).Select(static one => one.Key).Distinct());
        var listed = KeysOf([.. Differences, .. DifferencesOfOurEngine, .. DifferencesOfOurControllers, .. DifferencesWithoutRelease]);
        Assert.Empty(listed.Except(found.Select(static one => one.Key)));
    }

    [Fact]
    public void The_settings_of_the_user_win_and_decide_which_master_is_synchronous()
    {
        var plan = ClusterPlan.Named("2m-2s-async", "c")! with
        {
            Settings =
            [
                new(null, "slaveReadEnable", "false"), new("broker-a", "brokerRole", "SYNC_MASTER"),
                new("broker-b", "brokerRole", "SYNC_MASTER"), new("broker-b", "slaveTimeout", "7000"),
            ],
        };

        Assert.All(LocalPlacements(ImitatedRelease.Find("5.3")!), placement =>
        {
            var brokers = TopologyPlanner.Place(plan, placement, out _)!.Brokers;
            Assert.Equal(["1000", null, "7000", null], brokers.Select(static broker => broker.Conf.Get("slaveTimeout")));
            Assert.All(brokers, static broker => Assert.Equal("false", broker.Conf.Get("slaveReadEnable")));
        });
    }

    private static IEnumerable<string> Allowed(Placement placement, BrokerNode broker) => KeysOf(
    [
        .. Differences,
        .. placement.HasOwnEngine ? DifferencesOfOurEngine : [],
        .. placement.HasOwnEngine && broker.IsControlled ? DifferencesOfOurControllers : [],
        .. placement is { HasOwnEngine: true, BehaveLike: null } ? DifferencesWithoutRelease : [],
    ]);

    private static IEnumerable<string> KeysOf((string Keys, string Reason)[] rows) => rows.SelectMany(static row => row.Keys.Split(' '));

    private static Placement[] LocalPlacements(ImitatedRelease release) =>
    [
        new EmbeddedPlacement("127.0.0.1", 0, "/data"),
        new EmbeddedPlacement("127.0.0.1", 0, "/data", release: release),
        new ApachePlacement(release.Release, "127.0.0.1", 0, "/data"),
        new ContainerPlacement("127.0.0.1", "0.0.0.0", static _ => "", 0, false) { ImageRelease = release.Release },
    ];

    private static ClusterTopology Publish(ClusterPlan plan, PublishTarget target, ApacheRelease release)
    {
        var hosts = Enumerable.Range(1, target == PublishTarget.Hosts ? plan.Groups[0].Size : 0).Select(static n => $"10.0.0.{n}");
        var request = new PublishRequest(target, "out", [.. hosts], null, 0) { Containers = new() { ImageTag = release.ToString() } };
        return PublishedCluster.Arrange(plan, request).Topology;
    }

    /// <summary>A line with the default is no difference, and neither is a key of a later release.</summary>
    private static IEnumerable<string> DifferingKeys(PropertiesFile local, PropertiesFile published, ApacheRelease release) =>
        from name in local.Lines.Concat(published.Lines).Select(static line => line.Key).Distinct()
        let key = BrokerConf.Find(name)!
        where release.Reads(key) || key.Versions == ConfVersions.Ours
        where (local.Get(name) ?? key.Default) != (published.Get(name) ?? key.Default)
        select name;
}
