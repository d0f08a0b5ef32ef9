using RocketAspire.Client;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Tool.Declarations;

/// <summary>Compares declared topics and groups with each master.</summary>
/// <param name="mayShrink">Topics may lose queues.</param>
/// <param name="prunes">What the file lacks is deleted.</param>
internal sealed class TableDrift(OperationContext call, LiveTables live, Drift drift, bool mayShrink, bool prunes)
{
    public async Task AddTopicsAsync(IReadOnlyList<DeclaredTopic> topics)
    {
        var writes = new List<TopicWrite>();
        var brokers = live.Masters.Select(static one => one.Release.Broker.BrokerName).ToList();
        foreach (var topic in topics)
        {
            if (topic.Brokers.Except(brokers).FirstOrDefault() is { } unknown)
                drift.Obstacles.Add(ToolException.NotFound($"topic {topic.Name} names the broker {unknown}, which this cluster lacks"));
            var model = live.Masters.Select(one => one.Tables.Topics.GetValueOrDefault(topic.Name))
                .FirstOrDefault(static one => one is not null);
            foreach (var (release, tables) in live.Masters.Where(one => topic.Brokers is []
                || topic.Brokers.Contains(one.Release.Broker.BrokerName)))
            {
                var before = tables.Topics.GetValueOrDefault(topic.Name);
                var wanted = await WantedAsync(topic, before, model, release).ConfigureAwait(false);
                if (Compare(before, wanted, release.Broker.BrokerName)) Try(() => writes.Add(TopicWrite.Of(call, release, before, wanted)));
            }
        }

        TopicOps.NoteFewerQueues(call, writes);
        await TopicOps.NoteSlavesAsync(call, writes).ConfigureAwait(false);
        if (writes.Count > 0) drift.Steps.Add(() => TopicOps.WriteAsync(call, "the topics were not changed on all brokers", writes));
        foreach (var name in live.TopicNames.Except(topics.Select(static one => one.Name)))
        {
            var change = prunes ? await TopicOps.DeleteAsync(call, name).ConfigureAwait(false) : null;
            long? lost = change is null ? null : (await change.PreviewAsync().ConfigureAwait(false)).Queues.Sum(static one => one.Skipped);
            drift.Add(prunes ? DriftAction.Delete : DriftAction.Keep, "topic", name, null, prunes ? "messages" : null, lost);
            if (change is not null) drift.Steps.Add(change.ApplyAsync);
        }
    }

    public async Task AddGroupsAsync(IReadOnlyList<DeclaredGroup> groups)
    {
        var writes = new List<GroupWrite>();
        foreach (var group in groups)
        {
            var model = live.Masters.Select(one => one.Tables.Groups.GetValueOrDefault(group.Name))
                .FirstOrDefault(static one => one is not null);
            foreach (var (release, tables) in live.Masters)
            {
                var before = tables.Groups.GetValueOrDefault(group.Name);
                var old = before ?? model ?? new() { GroupName = group.Name };
                if (group.IsOrdered == true && !release.Is50)
                    call.Note($"{release.Broker.BrokerName} is older than RocketMQ 5.0, where only the clients of a group decide on order");
                var wanted = old with
                {
                    ConsumeMessageOrderly = release.Is50 && (group.IsOrdered ?? old.ConsumeMessageOrderly),
                    RetryMaxTimes = group.MaxRetries ?? old.RetryMaxTimes,
                    ConsumeEnable = group.MayConsume ?? old.ConsumeEnable,
                    Attributes = Merged(old.Attributes, group.Attributes),
                };
                if (Compare("group", group.Name, release.Broker.BrokerName, before is null ? null : Settings(before), Settings(wanted)))
                    Try(() => writes.Add(GroupWrite.Of(release, before, wanted)));
            }
        }

        if (writes.Count > 0) drift.Steps.Add(() => GroupOps.WriteAsync(call, "the groups were not changed on all brokers", writes));
        foreach (var name in live.Groups.Except(groups.Select(static one => one.Name)))
        {
            drift.Add(prunes ? DriftAction.Delete : DriftAction.Keep, "group", name, null);
            if (prunes) drift.Steps.Add((await GroupOps.DeleteAsync(call, name, withOffsets: true).ConfigureAwait(false)).ApplyAsync);
        }
    }

    /// <param name="model">The topic on another broker, from which a broker that lacks it starts.</param>
    private async Task<TopicConfig> WantedAsync(DeclaredTopic topic, TopicConfig? before, TopicConfig? model, BrokerRelease release)
    {
        var old = before ?? model ?? new() { TopicName = topic.Name, WriteQueueNums = DeclaredTopic.DefaultQueues };
        var queues = topic.Queues ?? old.WriteQueueNums;
        var reads = before is null ? queues : topic.Queues is null ? old.ReadQueueNums : Math.Max(queues, old.ReadQueueNums);
        if (before is not null && queues < old.WriteQueueNums && !mayShrink)
        {
            drift.Obstacles.Add(
                new ToolException(ToolExit.Failed, $"topic {topic.Name} would lose queues; add --shrink, or correct the file"));
        }
        // Producers use a queue for 30 seconds after it has left the route, so consumers lose it only in a later run, when it is read.
        if (mayShrink && queues == topic.Queues && queues == old.WriteQueueNums && queues < reads)
        {
            var unread = await TopicOps.UnreadAsync(call, topic.Name).ConfigureAwait(false);
            reads = Math.Max(queues, TopicOps.LeastQueues(unread, release.Broker.BrokerName, before));
        }

        if (reads > topic.Queues && (mayShrink || queues == old.WriteQueueNums))
            call.Note($"consumers still read {reads} queues of topic {topic.Name}; a later --shrink removes those without unread messages");
        var attributes = Merged(old.Attributes, topic.Attributes);
        if (topic.Kind is { } kind && kind != TopicSummary.KindOf(old with { Order = false }))
        {
            if (release.Is50 || kind is TopicKind.Priority or TopicKind.Lite)
                attributes[TopicAttributes.MessageType] = kind.ToString().ToUpperInvariant();
            else
                call.Note($"{release.Broker.BrokerName} is older than RocketMQ 5.0 and stores no kind; its topics take each kind");
        }

        return old with
        {
            ReadQueueNums = reads,
            WriteQueueNums = queues,
            Perm = (old.Perm & ~PermName.ReadWrite) | (topic.Permission ?? old.Perm),
            Attributes = attributes,
        };
    }

    private bool Compare(TopicConfig? before, TopicConfig wanted, string broker)
    {
        var (now, then) = (before is null ? null : Settings(before), Settings(wanted));
        // Read queues are worth a row only where they don't follow the write queues.
        if (before is not null && before.WriteQueueNums == wanted.WriteQueueNums)
            (now!["readQueues"], then["readQueues"]) = (before.ReadQueueNums, wanted.ReadQueueNums);
        return Compare("topic", wanted.TopicName, broker, now, then);
    }

    private bool Compare(string subject, string name, string broker, Dictionary<string, object?>? now, Dictionary<string, object?> wanted)
    {
        if (now is null) drift.Add(DriftAction.Create, subject, name, broker);
        var changed = wanted.Where(one => now is not null && !Equals(now.GetValueOrDefault(one.Key), one.Value)).ToList();
        foreach (var (setting, value) in changed)
        {
            var shrinks = setting is "queues" or "readQueues" && (int)value! < (int)now![setting]!;
            drift.Add(shrinks ? DriftAction.Shrink : DriftAction.Change, subject, name, broker, setting, now!.GetValueOrDefault(setting),
                value);
        }

        return now is null || changed.Count > 0;
    }

    private static Dictionary<string, object?> Settings(TopicConfig topic) =>
        new(Pairs(topic.Attributes).Where(static one => one.Key != TopicAttributes.MessageType))
        {
            ["queues"] = topic.WriteQueueNums,
            ["kind"] = (topic.Attributes?.GetValueOrDefault(TopicAttributes.MessageType) ?? "normal").ToLowerInvariant(),
            ["permission"] = TopicsFile.Permissions.First(one => one.Value == (topic.Perm & PermName.ReadWrite)).Key,
        };

    private static Dictionary<string, object?> Settings(SubscriptionGroupConfig group) => new(Pairs(group.Attributes))
    {
        ["ordered"] = group.ConsumeMessageOrderly,
        ["maxRetries"] = group.RetryMaxTimes,
        ["consume"] = group.ConsumeEnable,
    };

    private static IEnumerable<KeyValuePair<string, object?>> Pairs(SortedDictionary<string, string>? attributes) =>
        (attributes ?? []).Select(static one => KeyValuePair.Create(one.Key, (object?)one.Value));

    private static SortedDictionary<string, string> Merged(
        SortedDictionary<string, string>? old, IEnumerable<KeyValuePair<string, string>> declared) =>
        new(declared.Concat(old ?? []).DistinctBy(static one => one.Key).ToDictionary(), StringComparer.Ordinal);

    private void Try(Action plan)
    {
        try
        {
            plan();
        }
        catch (OperationException e)
        {
            drift.Obstacles.Add(e);
        }
    }
}
