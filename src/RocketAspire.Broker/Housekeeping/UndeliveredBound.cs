using RocketAspire.Store;

namespace RocketAspire.Broker.Housekeeping;

/// <summary>Computes the retention bound for messages that wait in the broker's internal queues, such as delayed ones.</summary>
internal static class UndeliveredBound
{
    /// <summary>
    /// The lowest physical offset to which the queues lead from the progress on; <see cref="long.MaxValue"/> when all is done.
    /// </summary>
    public static long From(MessageStore store, string topic, IEnumerable<(int QueueId, long Offset)> progress)
    {
        var lowest = long.MaxValue;
        foreach (var (queueId, offset) in progress)
        {
            var (min, max) = store.QueueBounds(topic, queueId);
            if (offset >= max) continue;
            var physical = store.Retention.PhysicalOffsetOf(topic, queueId, Math.Max(offset, min));
            if (physical >= 0) lowest = Math.Min(lowest, physical);
        }

        return lowest;
    }
}
