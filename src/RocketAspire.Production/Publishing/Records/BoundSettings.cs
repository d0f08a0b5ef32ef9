using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>
/// The settings that bind a node to its data, with those of <see cref="TableSettings"/>. A recorded node keeps their values, and a plan
/// that sets another value is refused.
/// </summary>
internal static class BoundSettings
{
    /// <summary>They say who the node is, where its files lie, and how those are laid out.</summary>
    public static readonly string[] OfBroker =
    [
        "brokerClusterName", "brokerName", "brokerId", "enableDLegerCommitLog", "enableControllerMode", "dLegerGroup", "dLegerPeers",
        "dLegerSelfId", "storePathRootDir", "storePathCommitLog", "storePathDLedgerCommitLog", "storePathEpochFile",
        "storePathBrokerIdentity", "mappedFileSizeCommitLog", "mappedFileSizeConsumeQueue", "mappedFileSizeConsumeQueueExt",
        "mappedFileSizeTimerLog", "timerPrecisionMs", "maxHashSlotNum", "maxIndexNum",
    ];

    /// <summary>They are part of a node's place on its host. The user may change them.</summary>
    public static readonly string[] Addresses = ["brokerIP1", "brokerIP2", "bindAddress", "haListenPort", "haMasterAddress"];

    private static readonly string[] OfNameServer =
        ["kvConfigPath", "configStorePath", "controllerDLegerGroup", "controllerDLegerPeers", "controllerDLegerSelfId",
            "controllerStorePath"];

    /// <summary>Once one of these is on, the store may have messages that only this feature delivers.</summary>
    private static readonly string[] Features = ["timerWheelEnable", "enableRetryTopicV2"];

    /// <summary>Adds the recorded values that the placed nodes would otherwise lose.</summary>
    /// <param name="plan">With the settings of the user only.</param>
    /// <exception cref="RocketMQSettingException">The user asks for another value.</exception>
    public static ClusterPlan Keep(ClusterPlan plan, ClusterTopology placed, PublishRequest request)
    {
        if (request.Former.Record is not { } record) return plan;
        var cluster = record.Nodes.First(static node => !node.IsNameServer).Broker!.Settings.Get(BrokerConf.BrokerClusterName);
        List<BrokerSetting> kept = [];
        foreach (var broker in placed.Brokers)
        {
            if (record.Find(broker.Name) is { Broker: { } old } node && !RenewalRules.IsPlacedAnew(node, request))
            {
                CheckRole(old, broker);
                kept.AddRange(DelayLevelsOf(old, broker, plan));
                kept.AddRange(StoreSettingsOf(old, broker, plan, request));
                kept.AddRange(AddressesOf(old, broker, plan, request));
                kept.AddRange(TablesOf(old, broker, plan, request));
            }
            else if (!IsSet(plan, broker, BrokerConf.BrokerClusterName.Name) && cluster != plan.ClusterName)
            {
                kept.Add(new(broker.Name, BrokerConf.BrokerClusterName.Name, cluster));
            }
        }

        return plan with { Settings = [.. plan.Settings, .. kept] };
    }

    /// <exception cref="RocketMQSettingException">The controllers would get other members.</exception>
    public static NameServerNode Keep(NameServerNode node, PublishRequest request)
    {
        var old = request.Former.Record?.Find(node.Name);
        if (old is null || !old.IsNameServer || RenewalRules.IsPlacedAnew(old, request)) return node;
        var peers = NameServerConf.ControllerDLegerPeers.Name;
        var planned = node.Conf.Get(peers);
        if (old.HasController && planned is not null && Members(planned) != Members(old.Settings.Get(peers)!))
        {
            throw new RocketMQSettingException(
                $"the controllers inside the name servers would change from {old.Settings.Get(peers)} to {planned}, and could forget which "
                + "nodes have all messages; keep the number of name servers");
        }

        var lines = node.Conf.Lines.Select(line => KeyValuePair.Create(line.Key, BoundValue(line.Key) ?? line.Value));
        // A plan has no settings for name servers, so only the record can keep the adopted ones.
        var adopted = old.Settings.Lines.Select(static line => line.Key).Except(OfNameServer)
            .Where(static key => key != NameServerConf.EnableControllerInNamesrv.Name && TlsConf.Find(key) is null)
            .Where(key => request.Target == PublishTarget.Hosts && node.Conf.Get(key) is null)
            .Select(key => KeyValuePair.Create(key, old.Settings.Get(key)!));
        return new(node.Name, node.Host, PropertiesFile.From([.. lines, .. adopted]));

        string? BoundValue(string key) => OfNameServer.Contains(key) ? old.Settings.Get(key) : null;

        // Other rules keep each controller on its host, which an adopted list may name differently.
        static int Members(string list) => PeerList.Read(list).Count();
    }

    public static string ValueOf(PropertiesFile settings, string key)
    {
        var written = settings.Get(key)?.Trim();
        if (!string.IsNullOrEmpty(written)) return written.TrimEnd('/');
        if (key == BrokerConf.StorePathCommitLog.Name) return ValueOf(settings, BrokerConf.StorePathRootDir.Name) + "/commitlog";
        var byDefault = BrokerConf.Find(key)?.Default ?? "";
        return byDefault.TrimEnd('/');
    }

    private static void CheckRole(BrokerNode old, BrokerNode planned)
    {
        var hasFixedRole = !old.HasElectedMaster && !planned.HasElectedMaster;
        if (hasFixedRole && old.IsMaster != planned.IsMaster) throw Refusal(old, planned, BrokerConf.BrokerRole.Name);
    }

    /// <summary>Each level has a queue of waiting messages, so a node may gain levels but not lose any.</summary>
    private static IEnumerable<BrokerSetting> DelayLevelsOf(BrokerNode old, BrokerNode planned, ClusterPlan plan)
    {
        if (Levels(planned) >= Levels(old)) return [];
        var key = BrokerConf.MessageDelayLevel.Name;
        if (IsSet(plan, planned, key)) throw Refusal(old, planned, key);
        return [new(planned.Name, key, ValueOf(old.Conf, key))];
    }

    private static IEnumerable<BrokerSetting> StoreSettingsOf(BrokerNode old, BrokerNode planned, ClusterPlan plan, PublishRequest request)
    {
        var usedFeatures = Features
            .Where(key => ValueOf(old.Conf, key).Equals("true", StringComparison.OrdinalIgnoreCase))
            .Where(key => request.Release?.Reads(BrokerConf.Find(key)!) != false);
        var log = BrokerConf.StorePathCommitLog.Name;
        foreach (var key in OfBroker.Concat(usedFeatures).Except(plan.SecretSettings))
        {
            // Controllers and DLedger give a node its number.
            if (key == "brokerId" && old.HasElectedMaster) continue;
            var recorded = ValueOf(old.Conf, key);
            if (AreEqual(key, recorded, ValueOf(planned.Conf, key))) continue;
            if (IsSet(plan, planned, key)) throw Refusal(old, planned, key);

            var keepsLogWithStore = key == BrokerConf.StorePathRootDir.Name && !IsSet(plan, planned, log);
            if (keepsLogWithStore) yield return new(planned.Name, log, ValueOf(old.Conf, log));
            yield return new(planned.Name, key, recorded);
        }
    }

    private static IEnumerable<BrokerSetting> AddressesOf(BrokerNode old, BrokerNode planned, ClusterPlan plan, PublishRequest request)
    {
        if (request.Target != PublishTarget.Hosts) yield break;
        foreach (var key in Addresses)
        {
            var recorded = old.Conf.Get(key);
            if (recorded is null || recorded == planned.Conf.Get(key)) continue;
            if (!IsSet(plan, planned, key)) yield return new(planned.Name, key, recorded);
        }
    }

    private static bool AreEqual(string key, string recorded, string planned)
    {
        var isSwitch = key.StartsWith("enable", StringComparison.Ordinal) || Features.Contains(key);
        return recorded.Equals(planned, isSwitch ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);
    }

    private static RocketMQSettingException Refusal(BrokerNode old, BrokerNode planned, string key) => new(
        $"{key} of {planned.Name} is {Shown(old, key)}, and with {Shown(planned, key)} the node would not find all of its messages; "
        + $"keep the value, or {RenewalRules.SafeWay(old.BrokerName)}");

    /// <summary>A release may ignore a setting that the other one reads, so the values count as each release runs with them.</summary>
    private static IEnumerable<BrokerSetting> TablesOf(BrokerNode old, BrokerNode planned, ClusterPlan plan, PublishRequest request)
    {
        foreach (var key in TableSettings.All.Except(plan.SecretSettings))
        {
            // The first pin names the release that the nodes already run.
            var before = TableSettings.ValueOf(old.Conf, key, request.Former.Record!.Release ?? request.Release);
            var after = TableSettings.ValueOf(planned.Conf, key, request.Release);
            if (!TableSettings.LosesData(key, before, after)) continue;
            var isIgnored = request.Release?.Reads(BrokerConf.Find(key)!) == false;
            if (isIgnored || IsSet(plan, planned, key))
            {
                var (change, way) = isIgnored
                    ? ($"on RocketMQ {request.Release}, which ignores it,", "release")
                    : ("with " + after, "value");
                throw new RocketMQSettingException(
                    $"{key} of {planned.Name} is {before}, and {change} the node would not find all of its offsets, topics, groups, "
                    + $"accounts and messages; keep the {way}, or {RenewalRules.SafeWay(old.BrokerName)}");
            }

            yield return new(planned.Name, key, before);
        }
    }

    private static string Shown(BrokerNode node, string key) => ValueOf(node.Conf, key) is { Length: > 0 } value ? value : "not set";

    private static int Levels(BrokerNode node) =>
        ValueOf(node.Conf, BrokerConf.MessageDelayLevel.Name).Split(' ', StringSplitOptions.RemoveEmptyEntries).Length;

    public static bool IsSet(ClusterPlan plan, BrokerNode node, string key) => plan.Settings.Any(setting => setting.Key == key
        && (setting.Broker is null || setting.Broker == node.Name || (node.HasElectedMaster && setting.Broker == node.BrokerName)));
}
