using System.Text.Json.Nodes;
using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;
using RocketAspire.Publishing.Tests.Renewal;

namespace RocketAspire.Publishing.Tests;

/// <summary>Apache's nodes get only the generated settings that their release reads.</summary>
public sealed class GeneratedKeysTests : FolderCase
{
    private const string Releases = "4.7.0 4.7.1 4.8.0 4.9.0 4.9.1 4.9.2 4.9.3 4.9.4 4.9.5 4.9.6 4.9.7 4.9.8 5.0.0 5.1.0 5.1.1 5.1.2 "
        + "5.1.3 5.1.4 5.2.0 5.3.0 5.3.1 5.3.2 5.3.3 5.4.0 5.5.0";

    /// <summary>
    /// Node, first release, last release, keys. The ranges come from the setters of the settings classes at Apache's tags up to 5.5.0, and
    /// not from the product's table. A key of 5.5.0 has no last release.
    /// </summary>
    private const string Setters =
        """
        broker 4.7.0 - aclEnable autoCreateSubscriptionGroup autoCreateTopicEnable brokerClusterName brokerIP1 brokerIP2 brokerId
        broker 4.7.0 - brokerName brokerRole dLegerGroup dLegerPeers dLegerSelfId defaultTopicQueueNums deleteWhen enableDLegerCommitLog
        broker 4.7.0 - enablePropertyFilter fileReservedTime flushDiskType haHousekeepingInterval listenPort mappedFileSizeCommitLog
        broker 4.7.0 - mappedFileSizeConsumeQueue namesrvAddr registerNameServerPeriod rocketmqHome sendMessageThreadPoolNums
        broker 4.7.0 - slaveReadEnable storePathCommitLog storePathRootDir
        broker 4.9.3 - enableLmq enableMultiDispatch slaveTimeout
        broker 5.0.0 - allAckInSyncStateSet bindAddress controllerAddr diskSpaceCleanForciblyRatio diskSpaceWarningLevelRatio
        broker 5.0.0 - enableAutoInSyncReplicas enableControllerMode enableSlaveActingMaster inSyncReplicas minInSyncReplicas
        broker 5.0.0 - recheckReputOffsetFromCq skipPreOnline totalReplicas
        broker 5.1.0 - metricsExporterType metricsPromExporterHost metricsPromExporterPort
        broker 5.2.0 - enableRetryTopicV2
        broker 5.3.0 - authenticationEnabled authenticationMetadataProvider authorizationEnabled authorizationMetadataProvider
        broker 5.3.0 - innerClientAuthenticationCredentials
        broker 5.3.2 - recallMessageEnable timerEnableRetryUntilSuccess
        broker 5.4.0 - commitLogRecoverMaxNum
        namesrv 4.7.0 - configStorePath kvConfigPath listenPort
        namesrv 5.0.0 - bindAddress controllerDLegerGroup controllerDLegerPeers controllerDLegerSelfId controllerStorePath
        namesrv 5.0.0 - enableControllerInNamesrv
        proxy 5.0.0 - enableTopicMessageTypeCheck grpcServerPort maxDelayTimeMills maxMessageSize namesrvAddr proxyMode
        proxy 5.0.0 - rocketMQClusterName
        proxy 5.0.0 5.0.0 grpcTlsCertPath grpcTlsKeyPath grpcTlsTestModeEnable
        proxy 5.0.0 5.3.2 enableACL
        proxy 5.1.0 - enableAclRpcHookForClusterMode metricsExporterType metricsPromExporterHost metricsPromExporterPort proxyClusterName
        proxy 5.1.0 - remotingAccessAddr remotingListenPort tlsCertPath tlsKeyPath tlsTestModeEnable
        proxy 5.3.0 - authenticationEnabled authenticationMetadataProvider authorizationEnabled authorizationMetadataProvider
        """;

    [Fact]
    public void Each_release_has_a_setter_for_each_key_that_it_gets()
    {
        var setters = (
            from line in Setters.Split('\n', StringSplitOptions.TrimEntries)
            let words = line.Split(' ')
            from key in words[3..]
            select (Key: $"{words[0]} {key}", First: ApacheRelease.Find(words[1]), Last: ApacheRelease.Find(words[2]))).ToList();

        var generated = (
            from name in Releases.Split(' ')
            let release = ApacheRelease.Find(name)!.Value
            from key in Clusters(release).SelectMany(KeysOf).Distinct()
            select (Key: key, Release: release)).ToLookup(static one => one.Key, static one => one.Release);

        Assert.Empty(generated.Select(static same => same.Key).Except(setters.Select(static setter => setter.Key)));
        Assert.All(setters, setter =>
        {
            Assert.NotEmpty(generated[setter.Key]);
            Assert.DoesNotContain(generated[setter.Key], release => release < setter.First || release > setter.Last);
        });
    }

    [Theory]
    [InlineData("5.3.3", null)]
    [InlineData("5.4.0", "1000000000")]
    [InlineData("5.5.0", "1000000000")]
    public void A_broker_builds_its_queues_from_its_whole_log_also_in_a_folder_that_is_upgraded(string release, string? files)
    {
        var publisher = new PlanPublisher(Folder.Path, "hosts");
        publisher.Publish(PlanPublisher.Usual, "image-tag=4.9.8");

        publisher.Publish(PlanPublisher.Usual, "image-tag=" + release);

        var brokers = publisher.Record.Nodes.Where(static node => !node.IsNameServer);
        Assert.Equal([files, files, files, files], brokers.Select(static node => node.Settings.Get("commitLogRecoverMaxNum")));
    }

    [Theory]
    [InlineData("4.9.2", null)]
    [InlineData("4.9.3", "1000")]
    public void A_master_without_slaveTimeout_is_published_with_a_note(string release, string? timeout)
    {
        var publisher = new PlanPublisher(Folder.Path, "hosts");

        var summary = publisher.Publish(PlanPublisher.Usual, "image-tag=" + release);

        Assert.Equal(timeout, publisher.Record.Find("broker-a")!.Settings.Get("slaveTimeout"));
        Assert.Equal(timeout is null, summary.Contains("syncFlushTimeout", StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_folder_with_unread_settings_loses_them_and_an_upgrade_brings_them_back(string kind)
    {
        var publisher = new PlanPublisher(Folder.Path, kind);
        BrokerSetting[] unread = [new("broker-a", "slaveTimeout", "1000"), new(null, "enableLmq", "true")];
        publisher.Publish(PlanPublisher.Usual with { Settings = [.. unread] }, "image-tag=4.7.0");
        var places = publisher.Places();
        var revisions = publisher.Record.Nodes.Select(static node => node.Revision).ToList();

        Assert.Contains("slaveTimeout: 1000 → left out for broker-a; RocketMQ 4.7.0 doesn't read", publisher.Publish(PlanPublisher.Usual));

        Assert.Equal(places, publisher.Places());
        publisher.Publish(PlanPublisher.Usual);
        Assert.Equal(revisions, publisher.Record.Nodes.Select(static node => node.Revision));
        Assert.Contains("inSyncReplicas: default → 2", publisher.Publish(PlanPublisher.Usual, "image-tag=5.3.3"));
        Assert.Null(publisher.Record.Find("broker-a")!.Settings.Get("enableLmq"));
        Assert.Empty(revisions.Intersect(publisher.Record.Nodes.Select(static node => node.Revision)));
    }

    [Fact]
    public void An_early_release_is_told_that_the_log_lies_in_a_chosen_store_unless_the_node_has_run_without_that()
    {
        var publisher = new PlanPublisher(Folder.Path, "hosts");
        var plan = PlanPublisher.Usual with { Settings = [new("broker-a", "storePathRootDir", "/disk/a")] };
        publisher.Publish(plan, "image-tag=4.7.0");
        publisher.Publish(plan);
        Assert.Equal("/disk/a/commitlog", publisher.Record.Find("broker-a")!.Settings.Get("storePathCommitLog"));

        var record = Folder[RecordFile.Name];
        File.WriteAllLines(record, File.ReadAllLines(record).Where(static line => !line.Contains("/disk/a/", StringComparison.Ordinal)));
        publisher.Publish(plan);

        Assert.Null(publisher.Record.Find("broker-a")!.Settings.Get("storePathCommitLog"));
        var upgrade = Assert.Throws<RocketMQSettingException>(() => publisher.Publish(plan, "image-tag=5.3.3"));
        Assert.Contains("could start with an empty one", upgrade.Message);
        Assert.Throws<RocketMQSettingException>(() => publisher.Publish(PlanPublisher.Usual));
    }

    [Fact]
    public void A_node_that_goes_back_to_an_early_release_keeps_the_log_in_its_store()
    {
        var publisher = new PlanPublisher(Folder.Path, "hosts");
        var plan = PlanPublisher.Usual with { Settings = [new("broker-a", "storePathRootDir", "/disk/a")] };
        publisher.Publish(plan, "image-tag=4.9.8");

        publisher.Publish(plan, "image-tag=4.7.0");

        Assert.Equal("/disk/a/commitlog", publisher.Record.Find("broker-a")!.Settings.Get("storePathCommitLog"));
    }

    [Theory]
    [InlineData("hosts", "2m-2s-sync")]
    [InlineData("compose", "2m-2s-sync")]
    [InlineData("compose", "dledger")]
    public void The_linter_demands_no_setting_that_the_published_release_lacks(string kind, string topology)
    {
        new PlanPublisher(Folder.Path, kind).Publish(ClusterPlan.Named(topology, "c")!, "image-tag=4.7.0");

        Assert.DoesNotContain(LintCommand.Check([Folder.Path], Path.GetFullPath).Remarks, static remark => !remark.IsAdvice);
    }

    private static IEnumerable<ClusterTopology> Clusters(ApacheRelease release)
    {
        foreach (var name in ClusterPlan.Names.Where(name => name != "controller" || release.HasPop))
        {
            var plan = ClusterPlan.Named(name, "c")! with { Access = new("secret-of-nodes", []), GetsTopicsLater = true };
            if (name == "2m-2s-sync" && release.HasPop)
                plan = plan with { Settings = [new("broker-a", "enableAutoInSyncReplicas", "true")] };
            var containers = new ContainerPlacement("127.0.0.1", "0.0.0.0", static _ => "", 0, false) { ImageRelease = release };
            yield return TopologyPlanner.Place(plan, containers, out _)!;
            yield return TopologyPlanner.Place(plan, new ApachePlacement(release, "127.0.0.1", 0, "/data"), out _)!;
            foreach (var target in Enum.GetValues<PublishTarget>())
            {
                var hosts = Enumerable.Range(1, target == PublishTarget.Hosts ? plan.Groups[0].Size : 0).Select(static n => $"10.0.0.{n}");
                var request = new PublishRequest(target, "out", [.. hosts], null, 0) { Containers = new() { ImageTag = $"{release}" } };
                yield return PublishedCluster.Arrange(plan, request).Topology;
            }
        }
    }

    private static IEnumerable<string> KeysOf(ClusterTopology cluster)
    {
        foreach (var line in cluster.NameServers.SelectMany(static node => node.Conf.Lines)) yield return "namesrv " + line.Key;
        foreach (var line in cluster.Brokers.SelectMany(static node => node.Conf.Lines)) yield return "broker " + line.Key;
        if (!cluster.Abilities.Release.HasPop) yield break;
        var proxy = JsonNode.Parse(ProxyFile.Write(cluster, 0, ProductionSettings.MetricsPort, "proxy", ("tls.crt", "tls.key")))!;
        foreach (var (key, _) in proxy.AsObject()) yield return "proxy " + key;
    }
}
