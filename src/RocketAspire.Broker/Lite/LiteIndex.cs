using System.Collections.Concurrent;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Lite;

/// <summary>
/// Tells which messages belong to which lite topic. They stand in the queues of the parent topic, as normal messages do. The index reads
/// these queues when a parent is first asked for, and then follows them.
/// </summary>
/// <remarks>
/// It lives in memory, and also catches up every 30 s. So the store's files stay as they are, and a lite topic costs a few bytes. In
/// return, the first request for a parent after a start, a send included, makes it read all messages of that parent.
/// </remarks>
/// <param name="lifetimeMs">How long a topic's lite topics live after their last message; 0: as long as their messages.</param>
/// <param name="mark">The time and the end of the log.</param>
/// <param name="onMessages">A lite topic got messages. Called under its parent's gate.</param>
internal sealed class LiteIndex(
    MessageStore store, Func<TopicConfig, long> lifetimeMs, Func<LogMark> mark, Action<LiteParent, string> onMessages)
{
    private const int BatchMessages = 64;
    private const int BatchBytes = 1024 * 1024;

    // The place in its lite topic of a message that has none.
    private const string NoPlace = "-1";

    private readonly ConcurrentDictionary<string, LiteParent> _parents = new(StringComparer.Ordinal);

    public IEnumerable<LiteParent> Parents => _parents.Select(static pair => pair.Value);

    public bool Follows(string topic) => _parents.ContainsKey(topic);

    public LiteParent? Find(string topic) => _parents.GetValueOrDefault(topic);

    public void Forget(string topic) => _parents.TryRemove(topic, out _);

    public void Clear() => _parents.Clear();

    /// <summary>Marks a message so that no index ever takes it: see <see cref="Settings.ReleaseRules.LiteTopicsNeedLmq"/>.</summary>
    public static MessageRecord LeaveOut(MessageRecord record) =>
        record.Copy(
            record.Topic, record.QueueId, MessageProperties.With(record.Properties.Span, MessageProperties.InnerMultiQueueOffset, NoPlace));

    /// <summary>Indexes the messages that arrived since the last call.</summary>
    public LiteParent Follow(TopicConfig topic)
    {
        // The log still has the messages of expired lite topics, so a new index is due for expiry at once.
        var parent = _parents.GetOrAdd(topic.TopicName, static (name, now) => new LiteParent(name) { ExpiryDue = now() }, mark);
        lock (parent.Gate)
        {
            // Everything before the limit is in the queues, so messages of several queues can be indexed in the log's order.
            var limit = store.DispatchedOffset;
            var lifetime = lifetimeMs(topic);
            parent.ExpiredBefore = lifetime > 0 ? mark().At - lifetime : long.MinValue;
            // A longer lifetime revives lite topics that pops have passed over.
            if (lifetime != parent.LifetimeMs) foreach (var turn in parent.Turns.Values) turn.FilledAt = null;
            parent.LifetimeMs = lifetime;
            if (limit == parent.KnownTo) return parent;
            var found = new List<(long Place, string Lite, long StoredAt, int QueueId)>();
            var next = new long[QueueCount(parent, topic)];
            for (var queueId = 0; queueId < next.Length; queueId++)
            {
                if (Read(parent, queueId, limit, found) is not { } reached) return parent;
                next[queueId] = reached;
            }

            // The positions move only after all reads, so that a failed read doesn't make the index skip messages.
            for (var queueId = 0; queueId < next.Length; queueId++) parent.Next[queueId] = next[queueId];
            found.Sort(static (a, b) => a.Place.CompareTo(b.Place));
            var names = new HashSet<string>(StringComparer.Ordinal);
            foreach (var (place, lite, storedAt, inQueue) in found)
            {
                if (!parent.Queues.TryGetValue(lite, out var queue))
                {
                    parent.Queues[lite] = queue = new LiteQueue();
                    parent.Names.AddIndexed(lite);
                }

                queue.Add(place, storedAt, inQueue, lifetime);
                names.Add(lite);
            }

            parent.KnownTo = limit;
            foreach (var name in names) onMessages(parent, name);
        }

        return parent;
    }

    /// <summary>Includes the queues that the topic has lost, because a lite topic has its messages in all queues.</summary>
    private int QueueCount(LiteParent parent, TopicConfig topic)
    {
        if (ReferenceEquals(parent.Config, topic)) return parent.QueueCount;
        var stored = store.Queues.Where(queue => queue.Topic == topic.TopicName).Select(static queue => queue.QueueId + 1);
        parent.Config = topic;
        return parent.QueueCount = stored.Concat([parent.QueueCount, topic.ReadQueueNums, topic.WriteQueueNums]).Max();
    }

    /// <summary>Returns the next message to look at; null when one must first be repaired from another node.</summary>
    private long? Read(LiteParent parent, int queueId, long limit, List<(long, string, long, int)> found)
    {
        var at = parent.Next.GetValueOrDefault(queueId);
        while (true)
        {
            var (min, max) = store.QueueBounds(parent.Topic, queueId);
            at = Math.Max(at, min);
            if (at >= max) break;
            var read = store.ReadQueue(parent.Topic, queueId, at, BatchMessages, BatchBytes, null);
            if (read.Status == QueueReadStatus.Damaged) return null;
            if (read.Count == 0)
            {
                if (read.NextBeginOffset <= at) break;
                at = read.NextBeginOffset;
            }
            else if (!Take(read.Body.Span, limit, found, ref at))
            {
                break;
            }
        }

        return at;
    }

    /// <summary>False when a message behind the limit was reached.</summary>
    private static bool Take(ReadOnlySpan<byte> records, long limit, List<(long, string, long, int)> found, ref long at)
    {
        while (MessageRecordView.Read(records, records.Length, out var size, out var record) == RecordStatus.Ok)
        {
            if (record.PhysicalOffset >= limit) return false;
            at = record.QueueOffset + 1;
            var isLeftOut = MessageProperties.Get(record.Properties, MessageProperties.InnerMultiQueueOffset) == NoPlace;
            if (!isLeftOut && MessageProperties.Get(record.Properties, MessageProperties.LiteTopic) is { } lite)
                found.Add((record.PhysicalOffset, lite, record.StoreTimestamp, record.QueueId));
            records = records[size..];
        }

        return true;
    }
}
