using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Reports;

/// <param name="Topic">The topic's name in the store.</param>
/// <param name="Done">Everything before it is consumed.</param>
/// <param name="Next">The next message that the group will get.</param>
/// <param name="InFlight">Messages that consumers got and did not finish.</param>
internal readonly record struct QueueBacklog(string Topic, int QueueId, long Done, long Next, long End, long InFlight)
{
    /// <summary>For a group that reads lite topics, whose offsets here only stand for numbers of messages.</summary>
    public LiteBacklog? Lite { get; init; }

    /// <summary>Messages that the group did not get yet.</summary>
    public long Ready => Math.Max(0, End - Next);

    /// <summary>Messages that the group did not consume yet.</summary>
    public long Left => Ready + InFlight;
}

/// <param name="Topic">The topic; the normal one when the group pops from its retry topic.</param>
/// <param name="IsRetry">These messages are delivered again.</param>
internal sealed record GroupBacklog(string Group, string Topic, bool IsRetry, IReadOnlyList<QueueBacklog> Queues);

/// <summary>Reads each consumer group's backlog for metrics: counts from memory, and only ages from the log.</summary>
/// <remarks>
/// Apache's broker leaves out groups without a connected member. Their backlog matters most, so it counts here.
/// Source: ConsumerLagCalculator of https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3
/// </remarks>
internal sealed class ConsumerBacklogs(
    ReplicatedTables tables, ConsumerGroupTable consumers, PopProgress pops, LiteGroups liteGroups, MessageStore store, TimeProvider time)
{
    public IEnumerable<GroupBacklog> Read() => tables.ConsumerOffsets.Keys
        .Where(IsConsumed)
        .GroupBy(static key => (key.Group, Topic: PopTopics.Normal(key.Topic, key.Group), IsRetry: PopTopics.IsRetry(key.Topic)))
        .Select(keys => new GroupBacklog(
            keys.Key.Group, keys.Key.Topic, keys.Key.IsRetry, [.. keys.SelectMany(key => Read(key.Topic, key.Group))]))
        .Concat(tables.Groups.Names.Select(ReadLite).OfType<GroupBacklog>());

    /// <summary>Age of the oldest message that the group did not consume, in milliseconds; 0 when there is none.</summary>
    public long OldestLeftMs(GroupBacklog backlog) =>
        backlog.Queues.Where(static queue => queue.Left > 0)
            .Select(queue => AgeMs(queue.Lite?.OldestAt ?? StoredAt(queue, queue.Done))).DefaultIfEmpty().Max();

    /// <summary>Age of the oldest message that the group did not get, in milliseconds; 0 when there is none.</summary>
    public long OldestReadyMs(GroupBacklog backlog) =>
        backlog.Queues.Where(static queue => queue.Ready > 0)
            .Select(queue => AgeMs(queue.Lite?.OldestReadyAt ?? StoredAt(queue, queue.Next))).DefaultIfEmpty().Max();

    private long AgeMs(long storedAt) => storedAt > 0 ? Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - storedAt) : 0;

    private long StoredAt(QueueBacklog queue, long offset)
    {
        // What was cleaned away can't be consumed any more.
        var first = Math.Max(offset, store.QueueBounds(queue.Topic, queue.QueueId).Min);
        return store.StoreTimeAt(queue.Topic, queue.QueueId, first);
    }

    private GroupBacklog? ReadLite(string group)
    {
        if (liteGroups.ParentOf(group) is not { } topic || liteGroups.Backlog(group, topic) is not { } backlogs) return null;
        return new(group, topic, IsRetry: false, [.. backlogs.Select(pair => Of(pair.Key, pair.Value))]);

        QueueBacklog Of(int queueId, LiteBacklog lite) => new(topic, queueId, 0, lite.InFlight, lite.Left, lite.InFlight) { Lite = lite };
    }

    /// <summary>Topic and group exist, and the group's members did not leave the topic.</summary>
    private bool IsConsumed((string Topic, string Group) key)
    {
        if (tables.Groups.Peek(key.Group) is null || tables.Topics.Find(key.Topic) is null) return false;
        if (liteGroups.ParentOf(key.Group) == key.Topic) return false;
        return !consumers.HasLeft(key.Group, PopTopics.Normal(key.Topic, key.Group));
    }

    private IEnumerable<QueueBacklog> Read(string topic, string group)
    {
        // Messages that a departed member had pulled will be pulled again.
        var isConnected = consumers.Clients(group).Count > 0;
        var queues = tables.Topics.Find(topic)?.ReadQueueNums ?? 0;
        for (var queueId = 0; queueId < queues; queueId++) yield return Read(topic, group, queueId, isConnected);
    }

    private QueueBacklog Read(string topic, string group, int queueId, bool isConnected)
    {
        var offsets = tables.ConsumerOffsets;
        var (min, max) = store.QueueBounds(topic, queueId);
        var end = Math.Max(0, max);
        var committed = offsets.Query(group, topic, queueId);
        if (pops.Find(topic, group, queueId, committed) is var (popped, nextPop, inFlight))
            return new(topic, queueId, popped, nextPop, end, inFlight);

        var done = Math.Clamp(committed < 0 ? min : committed, 0, end);
        var next = isConnected ? Math.Clamp(offsets.Pulled.Query(group, topic, queueId), done, end) : done;
        return new(topic, queueId, done, next, end, next - done);
    }
}
