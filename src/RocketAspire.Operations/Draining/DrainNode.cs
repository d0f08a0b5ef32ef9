using RocketAspire.Client;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Draining;

internal sealed record DrainNode(
    BrokerEndpoint Broker, MasterTables Tables, IReadOnlyDictionary<string, string> Settings, OffsetTable Offsets)
{
    public string Name => Broker.BrokerName;

    public bool IsDrained => DrainMark.IsOn(Tables.Topics);

    /// <summary>The topics of applications, with their retries and dead letters.</summary>
    public IEnumerable<TopicConfig> Topics => Tables.Topics.Values.Where(IsOfApplications)
        .OrderBy(static one => one.TopicName, StringComparer.Ordinal);

    /// <summary>The topics to which producers send.</summary>
    public IEnumerable<TopicConfig> SentTopics => Topics.Where(IsSent);

    /// <summary>The applications' groups that have offsets here, by topic.</summary>
    public ILookup<string, string> Readers => field ??= Offsets.Rows.Keys
        .Where(static key => IsOfApplications(key.Group))
        .ToLookup(static key => key.Topic, static key => key.Group);

    public static bool IsOfApplications(string group) => !GroupNames.IsSystem(group) && group != MessagePuller.DefaultGroup;

    public static bool IsSent(TopicConfig topic) => TopicSummary.KindOf(topic) is not (TopicKind.Retry or TopicKind.DeadLetter);

    public static async Task<DrainNode> ReadAsync(OperationContext call, BrokerEndpoint master)
    {
        var offsets = await new BrokerReader(call, master.Address).Offsets.ConfigureAwait(false);
        var tables = await MasterTables.ReadAsync(call, master.Address).ConfigureAwait(false);
        var settings = await call.Admin.Brokers.GetConfigAsync(master.Address, call.Token).ConfigureAwait(false);
        return new(master, tables, settings, offsets);
    }

    public bool Has(string setting) => Settings.GetValueOrDefault(setting) == "true";

    public bool IsOfApplications(TopicConfig topic)
    {
        if (TopicSummary.KindOf(topic) == TopicKind.System) return false;
        if (Lookup.OwnTopics(Broker.Cluster, Name).Contains(topic.TopicName)) return false;
        var holdsTraces = Has(BrokerConf.TraceTopicEnable.Name) && topic.TopicName == Settings.GetValueOrDefault("msgTraceTopicName");
        return !holdsTraces;
    }
}
