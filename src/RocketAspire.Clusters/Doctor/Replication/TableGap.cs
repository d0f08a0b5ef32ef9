using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>What one replica still lacks of the tables that its leader had when the check began.</summary>
internal sealed class TableGap
{
    private readonly bool _comparesAttributes;
    private IReadOnlyDictionary<OffsetKey, long>? _firstOffsets;
    private NodeTables? _latest;

    public TableGap(ReplicaNode copy, ReplicaNode leader, NodeTables tables)
    {
        Copy = copy;
        // During an upgrade, the older node drops the attributes that it doesn't know.
        _comparesAttributes = copy.Release == leader.Release;
        Offsets = new(tables);
        Topics = new(TopicsOf(tables));
        Groups = new(GroupsOf(tables));
    }

    public ReplicaNode Copy { get; }

    public MissingOffsets Offsets { get; }

    public MissingEntries Topics { get; }

    public MissingEntries Groups { get; }

    /// <summary>Why the replica didn't answer the latest request; null when it did.</summary>
    public string? WhyUnknown { get; private set; }

    /// <summary>Whether an offset has arrived during the check. Equal offsets prove less: a tool may have written them.</summary>
    public bool HasCopiedOffsets { get; private set; }

    public bool IsClosed => Offsets.Keys.Count + Topics.Names.Count + Groups.Names.Count == 0;

    public void TakeFromReplica(NodeAnswer<NodeTables> answer)
    {
        WhyUnknown = answer.WhyNot;
        _latest = answer.Value ?? _latest;
        _firstOffsets ??= answer.Value?.Offsets;
        RemoveReached();
    }

    /// <param name="tables">Read after the replica's, so that they are at least as new.</param>
    public void TakeFromLeader(NodeTables tables)
    {
        Offsets.Follow(tables);
        Topics.Follow(TopicsOf(tables));
        Groups.Follow(GroupsOf(tables));
        RemoveReached();
    }

    /// <summary><c>4 consumer offsets (Billing in Orders) and 1 topic (Orders)</c>.</summary>
    public override string ToString()
    {
        List<string> parts = Offsets.Keys.Count > 0 ? [OffsetKey.Describe(Offsets.Keys)] : [];
        foreach (var (kind, names) in new[] { ("topic", Topics.Names), ("group", Groups.Names) })
            if (names.Count > 0) parts.Add(DoctorChecks.Count(names.Count, kind) + DoctorChecks.Examples(names));
        return string.Join(" and ", parts);
    }

    private void RemoveReached()
    {
        if (_latest is not { } replica) return;
        var reached = Offsets.RemoveReached(replica.Offsets);
        HasCopiedOffsets |= reached.Exists(key => _firstOffsets!.GetValueOrDefault(key, -1) != replica.Offsets[key]);
        Topics.RemoveReached(TopicsOf(replica));
        Groups.RemoveReached(GroupsOf(replica));
    }

    private Dictionary<string, string> TopicsOf(NodeTables tables)
    {
        // Each broker derives these three from its own settings.
        var cluster = Copy.Node.Settings.Get(BrokerConf.BrokerClusterName);
        string[] own = [Copy.Node.BrokerName, cluster, $"{cluster}_{TopicNames.ReplyPostfix}"];
        return tables.Topics.Where(one => !NodeTables.IsSystemTopic(one.Key) && !own.Contains(one.Key))
            .ToDictionary(static one => one.Key, one => Settings(one.Value));
    }

    private Dictionary<string, string> GroupsOf(NodeTables tables) =>
        tables.Groups.Where(static one => !GroupNames.IsSystem(one.Key)).ToDictionary(static one => one.Key, one => Settings(one.Value));

    private string Settings(TopicConfig topic) => $"{topic.ReadQueueNums} {topic.WriteQueueNums} {topic.Perm} {Text(topic.Attributes)}";

    private string Settings(SubscriptionGroupConfig group) =>
        $"{group.ConsumeEnable} {group.ConsumeBroadcastEnable} {group.RetryQueueNums} {group.RetryMaxTimes} {Text(group.Attributes)}"
        + (_comparesAttributes && group.ConsumeMessageOrderly ? " ordered" : "");

    private string Text(SortedDictionary<string, string>? attributes) => _comparesAttributes ? string.Join(',', attributes ?? []) : "";
}
