using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>Finds the time up to which a group has read a topic. Brokers store only offsets, so the messages before them tell it.</summary>
internal sealed class GroupProgressTime(IOffsetStore offsets, ConsumerGroupCalls calls)
{
    /// <summary>Returns the oldest store time of the messages before the group's offsets; null: no node shows such a message.</summary>
    public async Task<DateTimeOffset?> OldestAsync(IEnumerable<MessageQueue> queues)
    {
        var timesMs = await Task.WhenAll(queues.Select(OfQueueAsync)).ConfigureAwait(false);
        return timesMs.Min() is { } oldestMs ? DateTimeOffset.FromUnixTimeMilliseconds(oldestMs) : null;
    }

    private async Task<long?> OfQueueAsync(MessageQueue queue)
    {
        try
        {
            var offset = await offsets.LoadAsync(queue, CancellationToken.None).ConfigureAwait(false);
            if (offset <= 0) return null;
            var probe = new QueueProbe(calls, calls.ReaderOf(queue.BrokerName).Address, queue);
            var answer = await probe.ReadAsync(offset - 1, CancellationToken.None).ConfigureAwait(false);
            return QueueProbe.MessageAt(offset - 1, answer)?.StoreTimestamp;
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return null;
        }
    }
}
