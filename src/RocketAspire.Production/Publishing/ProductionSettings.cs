using System.Globalization;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>The settings with which Apache's brokers do in production what a local cluster does. The user's own settings win.</summary>
/// <remarks>
/// A node gets a generated setting only if its release reads it: Apache ignores an unknown key but reports it, so the setting would seem to
/// be in force. Before 4.9.3, syncFlushTimeout limits the wait for a slave, and keeps its default because it also limits that for the disk.
/// </remarks>
internal static class ProductionSettings
{
    /// <summary>Apache's default.</summary>
    public const int MetricsPort = 5557;

    /// <summary>From 5.4.0 on, a starting broker builds its queues from at most this many files of its log, by default from 10.</summary>
    public const string RecoveredFiles = "commitLogRecoverMaxNum";

    /// <summary>Brokers of one host need different ports for their metrics.</summary>
    private const int MetricsPortDistance = 4;

    private const int OtherMetricsPortDistance = 500;

    private const string LogPath = "storePathCommitLog";

    private const string TimerRetry = "timerEnableRetryUntilSuccess";

    /// <summary>A synchronous master needs these when its user lets it acknowledge without its slave.</summary>
    private static readonly (string Key, string Value)[] WithoutSlave =
    [
        // Slaves don't get it: one that acts as the master skips open transactions.
        ("enableSlaveActingMaster", "true"),
        ("skipPreOnline", "true"),
        // The master gives up a silent slave after two of its heartbeats.
        ("haHousekeepingInterval", "12000"),
    ];

    /// <param name="placed">The plan's nodes without these settings.</param>
    public static ClusterPlan AddTo(ClusterPlan plan, ClusterTopology placed, PublishRequest request)
    {
        // A setting for one node would win over the user's setting for all, so it is left out then.
        var settings = General(placed, request).Select(static pair => new BrokerSetting(null, pair.Key, pair.Value))
            .Concat(
                from broker in placed.Brokers
                from pair in Of(broker, placed, request)
                where !plan.Settings.Any(own => own.Key == pair.Key && own.Broker is null)
                select new BrokerSetting(broker.Name, pair.Key, pair.Value))
            .Where(setting => request.Release?.Reads(BrokerConf.Find(setting.Key)!) != false);
        return plan with { Settings = [.. settings, .. plan.Settings] };
    }

    /// <summary>Whether the setting serves a master that acknowledges alone.</summary>
    public static bool IsForLoneMaster(string key) =>
        key == BrokerConf.EnableAutoInSyncReplicas.Name || WithoutSlave.Any(pair => pair.Key == key);

    /// <summary>Whether the loss of one host can leave no synchronous master with its slave.</summary>
    public static bool OneHostHitsAllGroups(ClusterTopology topology, PublishRequest request) =>
        request.Hosts.Length > 1 && topology.Brokers.Any(static broker => broker.IsSynchronousMaster) && request.Hosts.Any(host =>
            topology.Brokers.GroupBy(static broker => broker.BrokerName)
                .All(group => group.Count() == 2 && group.Any(static broker => broker.IsSynchronousMaster)
                    && group.Any(broker => broker.Host == host)));

    private static IEnumerable<(string Key, string Value)> General(ClusterTopology topology, PublishRequest request)
    {
        if (request.AdvertisedHost is { } host) yield return ("brokerIP1", host);
        foreach (var (key, value) in SharedDefaults.OfEachBroker) yield return (key, value);
        // The setting moves a broker's offsets to another file, so a running cluster gets it only when its plan needs it.
        var recorded = topology.Brokers.Select(broker => request.Former.Record?.Find(broker.Name)).OfType<RecordedNode>();
        if (!(request.Release < ApacheRelease.FirstWithLiteTopics) && recorded.All(static node => TableSettings.HasLmq(node.Settings)))
        {
            yield return (TableSettings.EnableLmq, "true");
            yield return ("enableMultiDispatch", "true");
        }

        // Hosts that name no release install users only on 5.3 or later, which has these names. A running cluster keeps its own.
        var retryTopics = BrokerConf.EnableRetryTopicV2.Name;
        var isRecent = request.Release is null && request.Target == PublishTarget.Hosts && topology.Brokers.All(static one => one.HasUsers);
        if (isRecent && recorded.All(node => node.Settings.Get(retryTopics) == "true")) yield return (retryTopics, "true");

        // No store has that many. An ordinary start reads no more for it, because it stops at the last file that the queues know.
        yield return (RecoveredFiles, "1000000000");
        yield return ("metricsExporterType", "PROM");
        // The default is the advertised address, which may be a router's.
        yield return ("metricsPromExporterHost", "0.0.0.0");
    }

    private static IEnumerable<(string Key, string Value)> Of(BrokerNode broker, ClusterTopology topology, PublishRequest request)
    {
        if (request.Target == PublishTarget.Hosts)
            yield return ("metricsPromExporterPort", MetricsPortOf(broker, topology).ToString(CultureInfo.InvariantCulture));
        if (NeedsLogPath(broker, request)) yield return (LogPath, BoundSettings.ValueOf(broker.Conf, LogPath));
        if (RetriesTimers(broker, request)) yield return (TimerRetry, "true");
        if (!broker.IsSynchronousMaster) yield break;
        yield return (SharedDefaults.SlaveTimeout.Key, SharedDefaults.SlaveTimeout.Value);
        if (request.Release?.Major < 5 || !broker.Settings.Get(BrokerConf.EnableAutoInSyncReplicas)) yield break;
        foreach (var pair in WithoutSlave) yield return pair;
    }

    /// <summary>
    /// Without the setting, Apache drops a due message after three refused writes. With it, a message that can never be written is still
    /// skipped. A group that was published without it doesn't get it, because its nodes would have to restart only for that.
    /// </summary>
    private static bool RetriesTimers(BrokerNode broker, PublishRequest request)
    {
        var recorded = request.Former.Record?.Active.Where(node => node.Group == broker.BrokerName) ?? [];
        return recorded.All(static node => node.Settings.Get(TimerRetry) == "true");
    }

    /// <summary>
    /// Early releases don't take the log's folder from the user's store, so the brokers of a host would share one log. A node that was
    /// published without the setting has its messages in the default folder, and stays there.
    /// </summary>
    private static bool NeedsLogPath(BrokerNode broker, PublishRequest request)
    {
        var record = request.Former.Record;
        var usesDefault = (record?.Release ?? request.Release) < ApacheDefaults.FirstWithLogInStore
            && record?.Find(broker.Name) is { } recorded && recorded.Settings.Get(LogPath) is null;
        return request.Release < ApacheDefaults.FirstWithLogInStore && broker.Conf.Get(LogPath) is null && !usesDefault;
    }

    /// <summary>The ports of adopted brokers can be closer to each other than those of a plan.</summary>
    private static int MetricsPortOf(BrokerNode broker, ClusterTopology topology)
    {
        var taken = topology.NodePorts().Where(one => one.Host == broker.Host).Select(static one => one.Port).ToHashSet();
        var port = broker.ListenPort + MetricsPortDistance;
        while (taken.Contains(port)) port += OtherMetricsPortDistance;
        return port;
    }
}
