using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Lite;

/// <summary>The messages in one queue of a parent that a group has not acknowledged in their lite topics.</summary>
/// <param name="Left">How many.</param>
/// <param name="InFlight">Those of them that consumers have now.</param>
/// <param name="OldestAt">When the oldest was stored, in Unix milliseconds; 0 when none is left.</param>
/// <param name="OldestReadyAt">The same for those that no consumer has.</param>
internal readonly record struct LiteBacklog(long Left, long InFlight, long OldestAt, long OldestReadyAt);

/// <summary>
/// Shows groups that read lite topics to tools, which know only topics and queues. Such a group has its progress in the lite topics, and
/// none in the queues of their parent.
/// </summary>
internal sealed class LiteGroups(LiteService lite, ReplicatedTables tables, ConsumerGroupTable consumers)
{
    /// <inheritdoc cref="Settings.ReleaseRules.ShowsLiteGroupsInParent"/>
    public bool ShowsParents { get; init; } = true;

    /// <summary>Why a tool can't set the offset of one queue.</summary>
    public static string WhyNoQueueOffset(string group, string topic) =>
        $"the group {group} reads the lite topics of {topic} and has no offsets in its queues: reset it to a time instead";

    /// <summary>
    /// The topic whose lite topics the group reads, or null. Without a subscriber of lite topics, a group that has advanced in the parent's
    /// queues, or has consumers connected, reads queues whatever it is bound to.
    /// </summary>
    public string? ParentOf(string group) =>
        ShowsParents
        && GroupAttributes.LiteTopicOf(tables.Groups.Peek(group)) is { } topic
        && tables.Topics.Find(topic) is { } config
        && LiteService.IsParent(config)
        && (!ReadsQueues(group, topic) || lite.Subscriptions.All.Any(client => client.Group == group))
            ? topic
            : null;

    /// <summary>The topics in which the group has progress, with the parent in place of its lite topics.</summary>
    public List<string> TopicsOf(string group)
    {
        var topics = tables.ConsumerOffsets.TopicsOf(group);
        if (ShowsParents) topics.RemoveAll(LiteTopics.IsQueue);
        if (ParentOf(group) is { } parent && !topics.Contains(parent)) topics.Add(parent);
        return topics;
    }

    public IEnumerable<string> GroupsOf(string topic) =>
        tables.Topics.Find(topic) is { } config && LiteService.IsParent(config)
            ? tables.Groups.Names.Where(group => ParentOf(group) == topic)
            : [];

    /// <summary>By queue of the parent, over all living lite topics; null when the group doesn't read the topic's lite topics.</summary>
    public Dictionary<int, LiteBacklog>? Backlog(string group, string topic)
    {
        if (ParentOf(group) != topic || lite.Follow(topic) is not { } parent) return null;
        var backlogs = new Dictionary<int, LiteBacklog>();
        lock (parent.Gate)
        {
            foreach (var liteTopic in parent.Queues.Keys)
            {
                if (parent.Living(liteTopic) is not { } queue) continue;
                var (next, inFlight) = lite.Reader.Progress(parent, liteTopic, queue, group);
                for (var index = next; index < queue.Count; index++)
                {
                    var (queueId, storedAt, isReady) = (queue.QueueIdAt(index), queue.StoredAt(index), index >= next + inFlight);
                    var sum = backlogs.GetValueOrDefault(queueId);
                    backlogs[queueId] = new(
                        sum.Left + 1,
                        sum.InFlight + (isReady ? 0 : 1),
                        Earlier(sum.OldestAt, storedAt),
                        isReady ? Earlier(sum.OldestReadyAt, storedAt) : sum.OldestReadyAt);
                }
            }
        }

        return backlogs;
    }

    /// <summary>The group's place in one lite topic, counted in messages; null when tools see no topic of that name.</summary>
    /// <param name="name">The lite topic with its parent, as <see cref="LiteTopics.Queue"/> writes it.</param>
    public ConsumeOffset? ProgressIn(string group, string name)
    {
        if (ShowsParents || !LiteTopics.TrySplit(name, out var topic, out var liteTopic) || lite.Follow(topic) is not { } parent)
            return null;
        lock (parent.Gate)
        {
            if (parent.Living(liteTopic) is not { } queue) return null;
            var next = lite.Reader.Progress(parent, liteTopic, queue, group).Next;
            return new(queue.Count, next, next > 0 ? queue.StoredAt(next - 1) : 0);
        }
    }

    /// <summary>Makes the group continue in each lite topic with the first message of that time or later.</summary>
    /// <param name="storedAt">Unix milliseconds; negative: behind the last message.</param>
    /// <param name="maySkip">False: the group only moves back.</param>
    /// <returns>False where no changes are taken.</returns>
    public bool Reset(string group, string topic, long storedAt, bool maySkip)
    {
        if (lite.Follow(topic) is not { } parent) return true;
        lock (parent.Gate)
        {
            foreach (var (liteTopic, queue) in parent.Queues)
            {
                var index = storedAt < 0 ? queue.Count : queue.IndexAt(storedAt);
                if (!maySkip && index >= lite.Reader.Progress(parent, liteTopic, queue, group).Next) continue;
                if (!lite.Reader.Move(parent, liteTopic, group, queue.PlaceOrEnd(index))) return false;
                lite.Offer(parent, liteTopic, group);
            }
        }

        return true;
    }

    /// <summary>Makes a group continue where another one is, in each lite topic in which that one has progress.</summary>
    public void Clone(string from, string to, string topic)
    {
        if (lite.Follow(topic) is not { } parent) return;
        lock (parent.Gate)
        {
            foreach (var liteTopic in parent.Queues.Keys)
            {
                var place = tables.ConsumerOffsets.Query(from, LiteTopics.Queue(topic, liteTopic), 0);
                if (place >= 0 && lite.Reader.Move(parent, liteTopic, to, place)) lite.Offer(parent, liteTopic, to);
            }
        }
    }

    /// <summary>Receivers of version 0.2.0 have stored offset 0 in the parent's queues.</summary>
    private bool ReadsQueues(string group, string topic) =>
        consumers.SubscriptionCount(group) > 0
        || (tables.ConsumerOffsets.Query(group, topic, 0) > 0 && !tables.ConsumerOffsets.TopicsOf(group).Exists(LiteTopics.IsQueue));

    private static long Earlier(long knownOrZero, long at) => knownOrZero == 0 ? at : Math.Min(knownOrZero, at);
}
