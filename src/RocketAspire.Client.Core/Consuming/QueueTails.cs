using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// What one member knows about the ends of the queues that it reads or has read. The knowledge outlasts an assignment, because an outage
/// or a deleted topic takes the queue away, and its next owner can't tell that the stored offset lies behind new messages.
/// </summary>
internal sealed class QueueTails(RocketMQClient client, ConsumerGroupCalls calls, ILogger logger)
{
    // Within this time, the next owner has learnt the message before its start.
    private static readonly TimeSpan Handover = TimeSpan.FromMinutes(1);

    // Within this time, the next owner has asked the master, and skips nothing that arrives later.
    private static readonly TimeSpan ShortestRereading = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<MessageQueue, QueueTail> _tails = new();

    public QueueTail Of(MessageQueue queue) => _tails.GetOrAdd(queue, name => new QueueTail(name, calls, client.Time, logger));

    public QueueTail? Find(MessageQueue queue) => _tails.GetValueOrDefault(queue);

    /// <summary>Returns those queues of other members in which this member must first read the messages that replace lost ones.</summary>
    /// <param name="findHeld">Returns a queue that this member still reads, or null.</param>
    public async ValueTask<List<MessageQueue>> ToRereadAsync(
        IEnumerable<MessageQueue> others, Func<MessageQueue, ConsumerQueue?> findHeld, CancellationToken cancellationToken)
    {
        var owed = new List<MessageQueue>();
        foreach (var queue in others)
        {
            if (Find(queue) is not { } tail) continue;
            var isCompared = tail.IsBeyondLoss || await TryCompareAsync(queue, tail, cancellationToken).ConfigureAwait(false);
            var held = findHeld(queue);
            if (held is not null) tail.ReleasedAt = client.Time.GetTimestamp();
            var isHandedOver = held is null && isCompared && client.Time.GetElapsedTime(tail.ReleasedAt) > Handover;
            if (tail.IsBeyondLoss || IsRereading(tail.Loss, held)) owed.Add(queue);
            else if (isHandedOver) _tails.TryRemove(queue, out _);
        }

        return owed;
    }

    private bool IsRereading(TailLoss? loss, ConsumerQueue? held)
    {
        if (loss is null) return false;
        if (client.Time.GetElapsedTime(loss.FoundAt) < ShortestRereading) return true;
        return held is { Progress: >= 0 } && held.Progress < Math.Min(loss.Position.Offset, held.BrokerEnd);
    }

    /// <summary>False: the master is away, and a later rebalance asks it.</summary>
    private async ValueTask<bool> TryCompareAsync(MessageQueue queue, QueueTail tail, CancellationToken cancellationToken)
    {
        if (calls.MasterOf(queue.BrokerName) is not { } master || client.Heartbeats.IsSilent(master.Address)) return false;
        try
        {
            if (!tail.IsValidAt(master)) await tail.CompareAsync(master, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            client.Heartbeats.NoteFailure(e);
            return false;
        }
    }
}
