using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using MessageQueue = RocketAspire.Protocol.Bodies.MessageQueue;

namespace RocketAspire.Console.Cluster;

/// <summary>Reads the offsets of all consumer groups with one request per broker group. Only the reader calls it.</summary>
internal sealed class ProgressReader(TimeProvider time)
{
    // By broker group, the consumer groups that had offsets there when it last answered.
    private readonly Dictionary<string, HashSet<string>> _groupsAt = new(StringComparer.Ordinal);

    public void Clear() => _groupsAt.Clear();

    /// <param name="gaps">Receives the reasons of failed requests.</param>
    /// <returns>The snapshot with the sums, and the queues of each consumer group.</returns>
    public async Task<(ClusterSnapshot Next, ILookup<string, KeyValuePair<MessageQueue, ConsumeOffset>> Offsets)> ReadAsync(
        RocketMQAdmin admin, ClusterSnapshot now, List<string> gaps, CancellationToken cancellationToken)
    {
        var queues = new List<(string Group, KeyValuePair<MessageQueue, ConsumeOffset> Queue)>();
        var unread = now.Groups.Select(static group => group.Name).ToList();
        foreach (var (broker, address) in now.Masters)
        {
            try
            {
                var all = await admin.Groups.GetAllProgressAsync(address, cancellationToken).ConfigureAwait(false);
                var found = all.Groups.SelectMany(static group =>
                    group.Value.SelectMany(static stats => stats.Queues).Select(queue => (group.Key, queue))).ToList();
                queues.AddRange(found);
                _groupsAt[broker] = [.. found.Select(static one => one.Key)];
                unread.Remove(broker);
            }
            catch (Exception e) when (ClusterReader.IsClusterFault(e))
            {
                gaps.Add(e.Message);
            }
        }

        var progress = queues.GroupBy(static one => (one.Group, one.Queue.Key.Topic), static one => one.Queue.Value)
            .Select(static topic => Of(topic.Key.Group, topic.Key.Topic, [.. topic]))
            .ToList();
        var backlog = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach (var row in progress) backlog[row.Group] = backlog.GetValueOrDefault(row.Group) + Math.Max(0, row.Stored - row.Consumed);
        var affected = unread.Count == 0 ? [] : now.ConsumerGroups.Select(static group => group.Name).Union(backlog.Keys);
        var unreadOf = affected.ToDictionary(
            static group => group,
            // A group without offsets may name a topic of any broker.
            IReadOnlyList<string> (group) =>
                [.. unread.Where(broker => !backlog.ContainsKey(group) || (_groupsAt.GetValueOrDefault(broker)?.Contains(group) ?? true))],
            StringComparer.Ordinal);
        return (
            now with { Progress = progress, ProgressAt = time.GetUtcNow(), Backlog = backlog, Unread = unread, UnreadOf = unreadOf },
            queues.ToLookup(static one => one.Group, static one => one.Queue, StringComparer.Ordinal));
    }

    private static TopicProgress Of(string group, string topic, IReadOnlyList<ConsumeOffset> queues)
    {
        var waiting = queues.Where(static queue => queue.BrokerOffset > queue.ConsumerOffset && queue.LastTimestamp > 0).ToList();
        return new(
            group,
            topic,
            queues.Sum(static queue => queue.BrokerOffset),
            queues.Sum(static queue => Math.Min(queue.ConsumerOffset, queue.BrokerOffset)),
            waiting.Count == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(waiting.Min(static queue => queue.LastTimestamp))
        );
    }
}
