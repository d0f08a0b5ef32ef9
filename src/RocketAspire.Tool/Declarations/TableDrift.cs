using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Declarations;

/// <summary>Compares declared topics and groups with each master.</summary>
/// <param name="mayShrink">Topics may lose queues.</param>
/// <param name="prunes">What the file lacks is deleted.</param>
internal sealed class TableDrift(OperationCall call, LiveTables live, Drift drift, bool mayShrink, bool prunes)
{
    private readonly DeclarationChanges _changes = new(call, live.Masters);
    private readonly Losses _losses = new(call);

    private IEnumerable<Client.BrokerEndpoint> Masters => live.Masters.Select(static one => one.Broker);

    public async Task AddAsync(DeclarationSet file)
    {
        drift.Steps.Add(_changes.ApplyAsync);
        if (file.Topics is { } topics) await AddTopicsAsync(topics);
        if (file.Groups is { } groups) await AddGroupsAsync(groups);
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
                var (before, after, problem) = _changes.Add(topic, master, await ReadQueuesAsync(topic, master));
                if (problem is not null) drift.Obstacles.Add(problem);
                Compare(before, after, master.Broker.BrokerName);
            }
        }

        var unlisted = live.TopicNames.Except(topics.Select(static one => one.Name)).ToList();
        if (prunes) await PruneTopicsAsync(unlisted);
        else unlisted.ForEach(name => drift.Add(DriftAction.Keep, "topic", name, null));
    }

    private async Task PruneTopicsAsync(List<string> names)
    {
        var topics = await Pace.Reporting(call, "checked", "topics", names.Count).AskEachAsync(names, async name =>
        {
            var queues = await TopicOps.QueuesAsync(call, name);
            var groups = await call.Admin.Topics.GetConsumerGroupsAsync(name, call.Token);
            return (name, queues, groups, await _losses.OfTopicAsync(name, groups));
        });
        foreach (var (name, queues, groups, unread) in topics)
        {
            drift.Loss += unread;
            drift.Add(DriftAction.Delete, "topic", name, null, "messages", queues.Sum(static one => one.Skipped));
            AddLoss("topic", name, "waitingMessages", await _losses.WaitingAsync(name));
            if (groups.Count > 0) drift.Add(DriftAction.Delete, "topic", name, null, "offsetsOf", string.Join(", ", groups));
        }

        if (names.Count > 0) drift.Steps.Add(() => TopicOps.DeleteAsync(call, Masters, names));
    }

    private void AddLoss(string subject, string name, string what, Unread lost)
    {
        if (!lost.IsNone) drift.Add(DriftAction.Delete, subject, name, null, what, AtLeast.Of(lost));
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

        var unlisted = live.Groups.Except(groups.Select(static one => one.Name)).ToList();
        if (prunes) await PruneGroupsAsync(unlisted);
        else unlisted.ForEach(name => drift.Add(DriftAction.Keep, "group", name, null));
    }

    private async Task PruneGroupsAsync(List<string> names)
    {
        var groups = await Pace.Reporting(call, "checked", "groups", names.Count).AskEachAsync(names, async name =>
        {
            await GroupOps.NoteClientsAsync(call, name);
            var backlog = Unread.SkippedBy(await OffsetOps.BacklogAsync(call, name, null));
            var hasLetters = live.Masters.Any(one => one.Tables.Topics.ContainsKey(TopicNames.Dlq(name)));
            return (name, backlog, hasLetters ? await _losses.DeadLettersAsync(name) : default);
        });
        foreach (var (name, backlog, letters) in groups)
        {
            var retries = await _losses.RetriesAsync(name);
            drift.Loss += backlog + retries + letters;
            drift.Add(DriftAction.Delete, "group", name, null);
            AddLoss("group", name, "notConsumed", backlog);
            AddLoss("group", name, "waitingRetries", retries);
            AddLoss("group", name, "deadLetters", letters);
        }

        if (names.Count > 0) drift.Steps.Add(() => GroupOps.DeleteAsync(call, Masters, names, withOffsets: true));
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
            var unread = await TopicOps.UnreadAsync(call, topic.Name);
            var mayWait = !(await _losses.WaitingAsync(topic.Name)).IsNone;
            reads = Math.Max(queues, TopicOps.LeastQueues(unread, master.Broker.BrokerName, old, mayWait));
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
