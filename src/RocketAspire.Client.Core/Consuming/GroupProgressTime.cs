using System.Collections.Concurrent;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>Finds the time up to which a group has read a topic. Brokers store only offsets, so the messages before them tell it.</summary>
internal sealed class GroupProgressTime(IOffsetStore offsets, ConsumerGroupCalls calls)
{
    private readonly ConcurrentDictionary<MessageQueue, long> _firstOffsets = new();

    /// <summary>Notes where this member has found the group. Its own work would soon hide how long the group was stopped.</summary>
    public void Note(MessageQueue queue, long offset) => _firstOffsets.TryAdd(queue, offset);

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
            if (_firstOffsets.TryGetValue(queue, out var first)) offset = first;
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
