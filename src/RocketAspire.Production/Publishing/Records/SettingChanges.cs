using System.Globalization;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>Lists the values with which recorded nodes will run differently after a publish, also where only a default changes.</summary>
/// <param name="chosen">The keys that the user sets. A change of another key gets its reason.</param>
internal sealed class SettingChanges(ClusterRecord old, ClusterRecord now, IReadOnlySet<string> chosen)
{
    /// <param name="nodes">Nodes that both records have.</param>
    public IEnumerable<string> Of(IEnumerable<RecordedNode> nodes)
    {
        var changes =
            from node in nodes
            let before = old.Find(node.Name)!
            from key in before.Settings.Lines.Concat(node.Settings.Lines).Select(static line => line.Key).Union(ApacheDefaults.ChangedKeys)
            let change = ChangeOf(key, before, node)
            where change is not null
            group node by (Key: key, change.Value.Values, change.Value.Note);
        return changes.OrderBy(static same => same.Key.Key, StringComparer.Ordinal)
            .Select(static same => $"{same.Key.Key}: {same.Key.Values} for {RecordedNode.Names(same)}{same.Key.Note}");
    }

    private static string? ReasonFor(string key) => key switch
    {
        _ when ProductionSettings.IsForLoneMaster(key) => "enableAutoInSyncReplicas needs it",
        ProductionSettings.RecoveredFiles => "a rebuilt broker would hide all but its last ten log files",
        "inSyncReplicas" => "from RocketMQ 5 on, a SYNC_MASTER waits for its slave only with it",
        "totalReplicas" => "it counts the nodes of the group",
        "slaveTimeout" => "a master must answer before its producer gives up",
        "slaveReadEnable" => "consumers then read from a slave while its master is gone, or when they lag far behind",
        "enablePropertyFilter" or "recallMessageEnable" or TableSettings.EnableLmq or "enableMultiDispatch" =>
            "what works in development must work here",
        "enableRetryTopicV2" => "groups with similar names would share pop retries",
        "recheckReputOffsetFromCq" => "a killed node could leave messages out of its queues",
        "registerNameServerPeriod" => "a restarted name server gets its routes sooner",
        "sendMessageThreadPoolNums" => "DLedger replicates the sends of several threads together",
        "metricsExporterType" or "metricsPromExporterHost" or "metricsPromExporterPort" => "the broker opens a port for Prometheus",
        "namesrvAddr" or "controllerAddr" => "it lists the name servers of the record",
        "kvConfigPath" or "configStorePath" => "the node's service may write only to its own folders",
        _ => null,
    };

    private static string? DefaultOf(string key, RecordedNode node, ApacheRelease? release)
    {
        if (node.IsNameServer) return ApacheDefaults.OfNameServer(key, release ?? ApacheRelease.OfEngine);
        if (key == BrokerConf.StorePathCommitLog.Name) return BoundSettings.ValueOf(node.Settings, key);
        return ApacheDefaults.OfBroker(key, release ?? ApacheRelease.OfEngine);
    }

    private static bool IsIgnoredByBrokers(string key, ApacheRelease? release) =>
        BrokerConf.Find(key) is { } setting && release?.Reads(setting) == false;

    /// <summary>A file can have generated settings that only a later release reads. They change when that release comes.</summary>
    private string? InForce(string key, RecordedNode node, ApacheRelease? release)
    {
        var isIgnored = !node.IsNameServer && IsIgnoredByBrokers(key, release);
        return isIgnored && !chosen.Contains(key) ? null : node.Settings.Get(key);
    }

    private bool BeginsToLowerRatio(RecordedNode node) =>
        node.Broker?.Settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave
        && old.Release < ApacheDefaults.FirstWithSlaveRatio && now.Release >= ApacheDefaults.FirstWithSlaveRatio;

    /// <returns>Null when the node keeps its value.</returns>
    private (string Values, string Note)? ChangeOf(string key, RecordedNode before, RecordedNode node)
    {
        // The first pin names the release that the nodes already run.
        var formerRelease = old.Release ?? now.Release;
        var was = InForce(key, before, formerRelease);
        var value = InForce(key, node, now.Release);
        var formerDefault = DefaultOf(key, before, formerRelease);
        var newDefault = DefaultOf(key, node, now.Release);
        if (key == ApacheDefaults.MemoryRatio && was == value && BeginsToLowerRatio(node))
        {
            var ratio = int.Parse(value ?? newDefault!, CultureInfo.InvariantCulture);
            return ($"{ratio} → {ratio - ApacheDefaults.SlaveRatioCut}", $"; slaves of RocketMQ {now.Release} lower it");
        }

        if (was is null && value is null)
        {
            if (before.Settings.Get(key) is { } unread && node.Settings.Get(key) is null)
                return ($"{unread} → left out", $"; RocketMQ {formerRelease} doesn't read it");

            var known = node.IsNameServer ? NameServerConf.Find(key) : BrokerConf.Find(key);
            var isRead = known is not null && old.Release?.Reads(known) == true && now.Release?.Reads(known) == true;
            if (!isRead || formerDefault == newDefault) return null;
            return ($"{formerDefault ?? "by processors"} → {newDefault ?? "by processors"}", $"; the default of RocketMQ {now.Release}");
        }

        if (was == value) return null;
        var isSetByElection = node.Broker?.HasElectedMaster == true && key is "brokerId" or "brokerRole";
        if (isSetByElection) return null;
        // The first publish after an adoption writes out many defaults.
        if (before.Revision is null && (was ?? formerDefault) == (value ?? newDefault)) return null;

        var note = "";
        if (was is null && !string.IsNullOrEmpty(formerDefault)) note += $"; the default is {formerDefault}";
        if (value is null && !string.IsNullOrEmpty(newDefault)) note += $"; the default is {newDefault}";
        var isGenerated = value is not null && !chosen.Contains(key);
        if (isGenerated && ReasonFor(key) is { } reason) note += $"; why: {reason}";
        var endsLoneMaster = value is null && ProductionSettings.IsForLoneMaster(key);
        if (endsLoneMaster) note += "; why: a synchronous master acknowledges only with its slave";
        return ($"{was ?? "default"} → {value ?? "default"}", note);
    }
}
