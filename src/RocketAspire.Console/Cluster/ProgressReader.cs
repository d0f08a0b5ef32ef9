using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Console.Cluster;

/// <summary>Adds the offsets of all consumer groups to a snapshot. Only the reader calls it.</summary>
internal sealed class ProgressReader(TimeProvider time)
{
    // By broker group, the consumer groups that had offsets there when it last answered.
    private readonly Dictionary<string, HashSet<string>> _groupsAt = new(StringComparer.Ordinal);

    /// <returns>The snapshot with the sums, and the queues of each consumer group.</returns>
    public async Task<(ClusterSnapshot Next, IReadOnlyDictionary<string, GroupProgress> Offsets)> ReadAsync(
        OperationContext call, ClusterSnapshot now, List<string> gaps, CancellationToken cancellationToken)
    {
        var uneven = new UnevenTopics(now.Topics.SelectMany(static topic => topic.Configs));
        var reader = new FigureReader(call with { Token = cancellationToken }, now.Masters);
        var (tables, failures, _) = await reader.LoadProgressAsync(uneven).ConfigureAwait(false);
        gaps.AddRange(failures.Values.Select(static failure => failure.Message));
        now = now with { Uneven = uneven, Shortened = [.. tables.Values.SelectMany(static table => table.Shortened)] };
        foreach (var (broker, table) in tables)
            _groupsAt[broker] = [.. table.Groups.Keys.Where(group => table.Of(group) is not { Queues.Count: 0 })];
        var unread = now.Groups.Select(static group => group.Name).Except(tables.Keys).ToList();
        var offsets = tables.Values.SelectMany(static table => table.Groups)
            .Where(static group => group.Value.Queues.Count > 0)
            .GroupBy(static group => group.Key, static group => group.Value)
            .ToDictionary(static parts => parts.Key, Join, StringComparer.Ordinal);
        List<TopicProgress> progress =
        [
            .. from one in offsets
               from topic in one.Value.Queues.GroupBy(static queue => queue.Key.Topic, static queue => queue.Value)
               select Of(one.Key, topic.Key, [.. topic]),
        ];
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
            offsets);
    }

    private static GroupProgress Join(IEnumerable<ConsumeStats> brokers) =>
        new([.. brokers.SelectMany(static one => one.Queues)], brokers.Sum(static one => one.ConsumeTps));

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
