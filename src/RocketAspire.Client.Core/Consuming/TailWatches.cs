using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// What one member knows about the ends of the queues that it reads or has read. The knowledge outlasts an assignment, because an outage
/// or a deleted topic takes the queue away, and its next owner can't tell that the stored offset lies behind new messages.
/// </summary>
/// <remarks>
/// After a loss, the member reads such a queue beside its owner for at least 10 s, because only an administrator could move the owner back.
/// In an ordered group it first gets the lock, through <see cref="QueueClaims"/>.
/// </remarks>
internal sealed class TailWatches(RocketMQClient client, ConsumerGroupCalls calls, ILogger logger)
{
    // Within this time, the next owner has learnt the message before its start.
    private static readonly TimeSpan Handover = TimeSpan.FromMinutes(1);

    // Within this time, the next owner has asked the master, and skips nothing that arrives later.
    private static readonly TimeSpan ShortestRereading = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<MessageQueue, TailWatch> _tails = new();

    public TailWatch Of(MessageQueue queue) => _tails.GetOrAdd(queue, name => new TailWatch(name, calls, client.Time, logger));

    public TailWatch? Find(MessageQueue queue) => _tails.GetValueOrDefault(queue);

    /// <inheritdoc cref="TailWatch.Interrupted"/>
    public void Interrupted(IEnumerable<MessageQueue> queues)
    {
        foreach (var queue in queues) Find(queue)?.Interrupted();
    }

    /// <summary>Returns those queues of other members in which this member must first read the messages that replace lost ones.</summary>
    /// <param name="findHeld">Returns a queue that this member still reads, or null.</param>
    public async ValueTask<List<MessageQueue>> ToRereadAsync(
        IEnumerable<MessageQueue> queues, IEnumerable<MessageQueue> own, Func<MessageQueue, ConsumerQueue?> findHeld,
        CancellationToken cancellationToken)
    {
        var (owed, failed) = (new List<MessageQueue>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var queue in queues) FollowLoss(Find(queue), findHeld(queue));
        foreach (var queue in queues.Except(own))
        {
            if (Find(queue) is not { } tail) continue;
            var isCompared = !failed.Contains(queue.BrokerName) && await TryCompareAsync(queue, cancellationToken).ConfigureAwait(false);
            if (!isCompared) failed.Add(queue.BrokerName);
            if (findHeld(queue) is not null) tail.ReleasedAt = client.Time.GetTimestamp();
            if (tail.Loss is not null) owed.Add(queue);
            else if (isCompared && client.Time.GetElapsedTime(tail.ReleasedAt) > Handover) _tails.TryRemove(queue, out _);
        }

        return owed;
    }

    /// <summary>Compares this member's position with the master's queue, if that is due. False: the master is away.</summary>
    public async ValueTask<bool> TryCompareAsync(MessageQueue queue, CancellationToken cancellationToken)
    {
        if (calls.MasterOf(queue.BrokerName) is not { } master) return false;
        if (Find(queue) is not { IsBeyondLoss: false } tail || tail.IsValidAt(master)) return true;
        if (client.Heartbeats.IsSilent(master.Address) || client.Heartbeats.HasJustTimedOut(master.Address)) return false;
        try
        {
            return await tail.CompareAsync(master, cancellationToken).ConfigureAwait(false) is not null;
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            client.Heartbeats.NoteFailure(e);
            return false;
        }
    }

    /// <summary>Ends a loss when the member has finished the messages that another one could have skipped.</summary>
    private void FollowLoss(TailWatch? tail, ConsumerQueue? held)
    {
        if (tail is not { Loss: { } loss, IsBeyondLoss: false }) return;
        var hasNotPulled = held is { LastPullMs: 0 };
        if (hasNotPulled || client.Time.GetElapsedTime(loss.FoundAt) < ShortestRereading) return;
        var end = Math.Min(loss.End, held?.BrokerEnd ?? 0);
        tail.ReplaceLoss(loss, held?.Progress < end ? loss with { End = end } : null);
    }
}
