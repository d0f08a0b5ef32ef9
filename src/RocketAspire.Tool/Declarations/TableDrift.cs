using RocketAspire.Hosting.Declarations;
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
    private readonly DeclarationChanges _changes = new(call, live.Masters);

    public async Task AddAsync(DeclarationSet file)
    {
        drift.Steps.Add(_changes.ApplyAsync);
        if (file.Topics is { } topics) await AddTopicsAsync(topics).ConfigureAwait(false);
        if (file.Groups is { } groups) await AddGroupsAsync(groups).ConfigureAwait(false);
    }

    private async Task AddTopicsAsync(IReadOnlyList<DeclaredTopic> topics)
    {
        var brokers = live.Masters.Select(static one => one.Broker.BrokerName).ToList();
        foreach (var topic in topics)
        {
            if (topic.Brokers.Except(brokers).FirstOrDefault() is { } unknown)
                drift.Obstacles.Add(ToolException.NotFound($"topic {topic.Name} names the broker {unknown}, which this cluster lacks"));
            foreach (var master in live.Masters.Where(one => topic.Brokers is [] || topic.Brokers.Contains(one.Broker.BrokerName)))
            {
                var (before, after, problem) = _changes.Add(topic, master, await ReadQueuesAsync(topic, master).ConfigureAwait(false));
                if (problem is not null) drift.Obstacles.Add(problem);
                Compare(before, after, master.Broker.BrokerName);
            }
        }

        _changes.NoteFewerQueues();
        foreach (var name in live.TopicNames.Except(topics.Select(static one => one.Name)))
        {
            var change = prunes ? await TopicOps.DeleteAsync(call, name).ConfigureAwait(false) : null;
            long? lost = change is null ? null : (await change.PreviewAsync().ConfigureAwait(false)).Queues.Sum(static one => one.Skipped);
            drift.Add(prunes ? DriftAction.Delete : DriftAction.Keep, "topic", name, null, prunes ? "messages" : null, lost);
            if (change is not null) drift.Steps.Add(change.ApplyAsync);
        }
    }

    private async Task AddGroupsAsync(IReadOnlyList<DeclaredGroup> groups)
    {
        foreach (var group in groups)
        {
            foreach (var master in live.Masters)
            {
                var (before, after, problem) = _changes.Add(group, master);
                if (problem is not null) drift.Obstacles.Add(problem);
                Compare("group", group.Name, master.Broker.BrokerName, before is null ? null : Settings(before), Settings(after));
            }
        }

        foreach (var name in live.Groups.Except(groups.Select(static one => one.Name)))
        {
            drift.Add(prunes ? DriftAction.Delete : DriftAction.Keep, "group", name, null);
            if (prunes) drift.Steps.Add((await GroupOps.DeleteAsync(call, name, withOffsets: true).ConfigureAwait(false)).ApplyAsync);
        }
    }

    /// <summary>Applies the rules of <c>--shrink</c>. Returns the read queues that the master keeps; null when it loses none.</summary>
    private async Task<int?> ReadQueuesAsync(DeclaredTopic topic, DeclaredMaster master)
    {
        if (master.IsDrained) return null;
        if (master.Tables.Topics.GetValueOrDefault(topic.Name) is not { } old || topic.Queues is not { } queues) return null;
        var reads = Math.Max(queues, old.ReadQueueNums);
        if (queues < old.WriteQueueNums && !mayShrink)
        {
            drift.Obstacles.Add(
                new ToolException(ToolExit.Failed, $"topic {topic.Name} would lose queues; add --shrink, or correct the file"));
        }

        // Producers use a queue for 30 seconds after it has left the route, so consumers lose it only in a later run, when it is read.
        if (mayShrink && queues == old.WriteQueueNums && queues < reads)
        {
            var unread = await TopicOps.UnreadAsync(call, topic.Name).ConfigureAwait(false);
            reads = Math.Max(queues, TopicOps.LeastQueues(unread, master.Broker.BrokerName, old));
        }

        if (reads > queues && (mayShrink || queues == old.WriteQueueNums))
            call.Note($"consumers still read {reads} queues of topic {topic.Name}; a later --shrink removes those without unread messages");
        return reads < old.ReadQueueNums ? reads : null;
    }

    private void Compare(TopicConfig? before, TopicConfig wanted, string broker)
    {
        var (now, then) = (before is null ? null : Settings(before), Settings(wanted));
        // Read queues are worth a row only where they don't follow the write queues.
        if (before is not null && before.WriteQueueNums == wanted.WriteQueueNums)
            (now!["readQueues"], then["readQueues"]) = (before.ReadQueueNums, wanted.ReadQueueNums);
        Compare("topic", wanted.TopicName, broker, now, then);
    }

    private void Compare(string subject, string name, string broker, Dictionary<string, object?>? now, Dictionary<string, object?> wanted)
    {
        if (now is null) drift.Add(DriftAction.Create, subject, name, broker);
        var changed = wanted.Where(one => now is not null && !Equals(now.GetValueOrDefault(one.Key), one.Value)).ToList();
        foreach (var (setting, value) in changed)
        {
            var shrinks = setting is "queues" or "readQueues" && (int)value! < (int)now![setting]!;
            drift.Add(shrinks ? DriftAction.Shrink : DriftAction.Change, subject, name, broker, setting, now!.GetValueOrDefault(setting),
                value);
        }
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
}
