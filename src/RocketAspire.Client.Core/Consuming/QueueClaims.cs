using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Lets a member of an ordered group ask the owner of a queue for its lock, because it knows that the owner has skipped the messages that
/// replace a lost tail. Members can't send each other requests, but brokers lock any queue id. So the member locks an id that stands for
/// the queue, and an owner that finds this id locked gives the queue up until it is free again.
/// </summary>
/// <remarks>
/// A claim usually follows soon after the owner has taken the queue, and Apache's brokers log each lock, so the owner looks ever more
/// rarely. Owners with another client never look.
/// </remarks>
internal sealed class QueueClaims(ConsumerGroupCalls calls, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(2);

    private const int ClaimIds = 1 << 20;

    // No member keeps such an id. A broker that refuses it refuses all ids, like a new leader, and so shows no claim.
    private const int ControlIds = 2 << 20;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(5);

    // Only the rebalancer accesses it.
    private readonly HashSet<MessageQueue> _own = [];

    // Only CheckAsync changes these.
    private volatile HashSet<MessageQueue> _ofOthers = [];
    private HashSet<ConsumerQueue> _held = [];
    private long _takenAt;
    private long _checkedAt;

    /// <summary>Whether another member asks for this queue.</summary>
    public bool IsClaimed(MessageQueue queue) => _ofOthers.Contains(queue);

    /// <summary>Makes or renews this member's claims in a topic, and withdraws its other ones there.</summary>
    public async Task SetAsync(string topic, IReadOnlyCollection<MessageQueue> wanted, CancellationToken cancellationToken)
    {
        var ended = _own.Where(queue => queue.Topic == topic).Except(wanted).ToList();
        _own.ExceptWith(ended);
        await WithdrawAsync(ended).ConfigureAwait(false);
        foreach (var queue in wanted.Where(_own.Add)) Log.QueueClaimed(logger, queue, calls.Group);
        await AtEachBrokerAsync(wanted, broker => calls.LockAsync(broker.Key, [.. broker.Select(ClaimOf)], cancellationToken).AsTask())
            .ConfigureAwait(false);
    }

    /// <summary>Withdraws all claims, after the rebalancer has stopped.</summary>
    public Task WithdrawAllAsync() => WithdrawAsync(_own);

    /// <summary>Looks for claims on the queues that this member holds or has given up, if that is due. True: they have changed.</summary>
    public async Task<bool> CheckAsync(IEnumerable<ConsumerQueue> locked, CancellationToken cancellationToken)
    {
        var (held, now) = (locked.ToHashSet(), time.GetTimestamp());
        if (!held.IsSubsetOf(_held)) _takenAt = now;
        _held = held;
        var pause = TimeSpan.FromTicks(Math.Min(time.GetElapsedTime(_takenAt, now).Ticks / 8, LongestPause.Ticks));
        if (_ofOthers.Count == 0 && (held.Count == 0 || time.GetElapsedTime(_checkedAt, now) < pause)) return false;
        _checkedAt = now;
        var claimed = new HashSet<MessageQueue>(_ofOthers);
        await AtEachBrokerAsync(held.Select(static queue => queue.Queue).Union(_ofOthers), async broker =>
        {
            var found = await FindAsync(broker, cancellationToken).ConfigureAwait(false);
            lock (claimed)
            {
                claimed.ExceptWith(broker);
                claimed.UnionWith(found);
            }
        }).ConfigureAwait(false);
        var hasChanged = !claimed.SetEquals(_ofOthers);
        _ofOthers = claimed;
        return hasChanged;
    }

    private static MessageQueue ClaimOf(MessageQueue queue) => queue with { QueueId = queue.QueueId + ClaimIds };

    private async Task<List<MessageQueue>> FindAsync(IGrouping<string, MessageQueue> broker, CancellationToken cancellationToken)
    {
        var control = broker.First() with { QueueId = broker.First().QueueId + ControlIds };
        // A stop between the two requests would leave a claim behind.
        cancellationToken.ThrowIfCancellationRequested();
        var free = await calls.LockAsync(broker.Key, [control, .. broker.Select(ClaimOf)], CancellationToken.None).ConfigureAwait(false);
        if (free.Count > 0) await calls.UnlockAsync(broker.Key, free, CancellationToken.None).ConfigureAwait(false);
        return free.Contains(control) ? [.. broker.Where(queue => !free.Contains(ClaimOf(queue)))] : [];
    }

    private Task WithdrawAsync(IEnumerable<MessageQueue> queues) =>
        AtEachBrokerAsync(queues, broker => calls.UnlockAsync(broker.Key, [.. broker.Select(ClaimOf)], CancellationToken.None).AsTask());

    private static Task AtEachBrokerAsync(IEnumerable<MessageQueue> queues, Func<IGrouping<string, MessageQueue>, Task> request) =>
        Task.WhenAll(queues.GroupBy(static queue => queue.BrokerName).Select(async broker =>
        {
            try
            {
                await request(broker).ConfigureAwait(false);
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                // The requests for the queues' own locks report the failure, and a claim expires like them.
            }
        }));
}
