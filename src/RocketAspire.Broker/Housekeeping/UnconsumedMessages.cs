using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Housekeeping;

/// <summary>Finds the messages that the deletion of old log files would take from consumers.</summary>
internal static class UnconsumedMessages
{
    private const int MostNamed = 10;

    /// <summary>
    /// Counts, for each queue and group, the messages before a physical offset that the group's offset hasn't passed. All messages of a
    /// topic count while no group has an offset in it: a consumer may come later, or keep its offsets itself.
    /// </summary>
    public static IEnumerable<(string Whose, long Count)> Before(long physicalOffset, MessageStore store, ReplicatedTables tables)
    {
        var offsets = tables.ConsumerOffsets;
        var groups = offsets.Keys.ToLookup(static key => key.Topic, static key => key.Group);
        foreach (var (topic, queueId) in store.Queues)
        {
            if (!IsForConsumers(topic) || tables.Topics.Find(topic) is null) continue;
            var (min, kept) = (store.QueueBounds(topic, queueId).Min, store.Retention.FirstKept(topic, queueId, physicalOffset));
            if (kept <= min) continue;
            if (!groups.Contains(topic)) yield return ($"topic {topic} (no group has an offset)", kept - min);
            foreach (var group in groups[topic])
            {
                var left = kept - Math.Max(min, offsets.Query(group, topic, queueId));
                if (left > 0) yield return ($"topic {topic} for group {group}", left);
            }
        }
    }

    /// <summary>Names the largest counts for a log line; empty when there are none.</summary>
    public static string Describe(IEnumerable<(string Whose, long Count)> unconsumed)
    {
        var sums = unconsumed.AggregateBy(static one => one.Whose, 0L, static (sum, one) => sum + one.Count)
            .OrderByDescending(static sum => sum.Value)
            .ToList();
        var named = string.Join(", ", sums.Take(MostNamed).Select(static sum => $"{sum.Value} of {sum.Key}"));
        return sums.Count > MostNamed ? $"{named}, and {sums.Skip(MostNamed).Sum(static sum => sum.Value)} of others" : named;
    }

    /// <summary>The broker's own topics hold their files through <see cref="StoreRetention.AddBound"/>. Replies are pushed.</summary>
    private static bool IsForConsumers(string topic) =>
        topic is TopicNames.BenchmarkTest or TopicNames.TransCheckMaxTime
        || !(TopicNames.IsSystem(topic) || topic.EndsWith("_" + TopicNames.ReplyPostfix, StringComparison.Ordinal));
}
