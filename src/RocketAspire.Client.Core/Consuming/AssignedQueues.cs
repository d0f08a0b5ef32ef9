using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// The queues that are assigned to this consumer. Starts fetching when a queue is added, and persists the progress when it is removed. An
/// orderly queue is locked before it is added, and unlocked only when no handler processes any of its messages.
/// </summary>
internal sealed class AssignedQueues(
    IOffsetStore offsets,
    QueueLocks? locks,
    Func<MessageQueue, ConsumerQueue> create,
    Func<ConsumerQueue, Task> fetch,
    AssignmentEvents events,
    Action changed,
    ILogger logger
)
{
    private readonly ConcurrentDictionary<MessageQueue, ConsumerQueue> _queues = new();
    private readonly ConcurrentDictionary<MessageQueue, Task> _releasing = new();
    private readonly ConcurrentDictionary<ConsumerQueue, Task> _fetching = new();

    // Removed queues whose lock this consumer keeps until their handler has ended.
    private readonly ConcurrentDictionary<ConsumerQueue, bool> _finishing = new();

    public required string Group { get; init; }

    public required GroupOrder Order { get; init; }

    public ICollection<ConsumerQueue> All => _queues.Values;

    public IEnumerable<ConsumerQueue> Locked => _queues.Values.Union(_finishing.Keys).Where(static queue => queue.LockedAt != 0);

    public ConsumerQueue? Find(MessageQueue queue) => _queues.GetValueOrDefault(queue);

    /// <summary>Sets the topic's assigned queues. False: some queues aren't available yet, and the caller must try again soon.</summary>
    public ValueTask<bool> SetAsync(string topic, IReadOnlyCollection<MessageQueue> wanted, CancellationToken cancellationToken) =>
        SetAsync(topic, wanted, [], cancellationToken);

    /// <inheritdoc cref="SetAsync(string, IReadOnlyCollection{MessageQueue}, CancellationToken)"/>
    /// <param name="reread">Queues of other members, which this one reads too: beside them or, in order, once it has the lock.</param>
    public async ValueTask<bool> SetAsync(
        string topic, IReadOnlyCollection<MessageQueue> own, IReadOnlyCollection<MessageQueue> reread, CancellationToken cancellationToken)
    {
        var wanted = own.Concat(reread).ToHashSet();
        var surplus = _queues.Keys.Where(queue => queue.Topic == topic && !Stays(queue)).ToList();
        Release(surplus);
        var missing = wanted.Where(queue => !_queues.ContainsKey(queue) && !_releasing.ContainsKey(queue)).ToList();
        var complete = own.All(queue => !_releasing.ContainsKey(queue));
        if (missing.Count == 0 && surplus.Count == 0) return complete;
        var taken = missing.Select(create).ToList();
        if (locks is not null) await locks.TryLockAsync(taken.FindAll(NeedsLock), cancellationToken).ConfigureAwait(false);
        complete &= !taken.Exists(queue => LacksLock(queue) && !reread.Contains(queue.Queue));
        taken.RemoveAll(LacksLock);

        var added = taken.Where(Add).ToList();
        if (added.Count + surplus.Count > 0 && !PopTopics.IsRetry(topic))
            Log.QueuesChanged(logger, Group, _queues.Keys.Count(queue => queue.Topic == topic), topic);
        // The application learns about its queues before their first message.
        var told = events.AssignedAsync(added.Select(static queue => queue.Queue));
        foreach (var queue in added) Fetch(queue, told);
        return complete;

        // An unordered queue of a group that has become ordered is added again, with its lock.
        bool Stays(MessageQueue queue) => wanted.Contains(queue) && Find(queue)?.IsOrdered == Order.IsOrdered;

        bool LacksLock(ConsumerQueue queue) => NeedsLock(queue) && queue.LockedAt == 0;
    }

    public IEnumerable<string> Topics => _queues.Keys.Select(static queue => queue.Topic).Distinct(StringComparer.Ordinal);

    /// <summary>
    /// Removes a queue without persisting its progress, because another consumer holds its lock or an operator reset its offset. The next
    /// rebalance adds it again.
    /// </summary>
    public void Abandon(ConsumerQueue queue)
    {
        queue.Drop();
        queue.LockedAt = 0;
        var wasAssigned = _queues.TryRemove(new(queue.Queue, queue));
        offsets.Forget(queue.Queue);
        if (wasAssigned) _ = ReleaseAsync([queue], () => events.RevokedAsync([queue.Queue]));
        else changed();
    }

    /// <summary>Discards the fetched messages and continues at <paramref name="offset"/>, without waiting for the pending pull.</summary>
    public void Restart(ConsumerQueue queue, long offset)
    {
        queue.Drop();
        if (!_queues.TryRemove(new(queue.Queue, queue))) return;
        var again = create(queue.Queue);
        (again.IsPaused, again.IsSuspended) = (queue.IsPaused, queue.IsSuspended);
        again.Begin(offset);
        if (Add(again)) Fetch(again, Task.CompletedTask);
    }

    /// <summary>Completes when the progress of all removed queues has been persisted.</summary>
    public Task WhenReleasedAsync(CancellationToken cancellationToken) => Task.WhenAll(_releasing.Values).WaitAsync(cancellationToken);

    public void StopFetching()
    {
        foreach (var queue in _queues.Values) queue.IsPaused = true;
    }

    /// <summary>Returns when no pull can follow any more. A late one would carry an older progress, and set the last one back.</summary>
    public async ValueTask EndPullsAsync(TimeSpan limit, TimeProvider time)
    {
        foreach (var queue in _queues.Values) queue.Drop();
        await Task.WhenAll(_fetching.Values).WaitAsync(limit, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DropAllAsync(TimeSpan limit, TimeProvider time)
    {
        var held = _queues.Values.ToList();
        foreach (var queue in held) queue.Drop();
        _queues.Clear();
        // Other members get the queues only afterwards.
        await events.RevokedAsync(held.Select(static queue => queue.Queue)).ConfigureAwait(false);
        var rest = _releasing.Values.Concat(_fetching.Values).ToList();
        // The lock of a handler that still runs expires by itself, so that the next owner doesn't overtake it while its process ends.
        var idle = held.FindAll(queue => NeedsLock(queue) && queue.WhenIdleAsync().IsCompleted);
        if (locks is not null) rest.Add(locks.UnlockAsync(idle));
        try
        {
            await Task.WhenAll(rest).WaitAsync(limit, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A pull or a handler didn't end in time. Both have been logged.
        }
    }

    private bool NeedsLock(ConsumerQueue queue) => locks is not null && queue.IsOrdered;

    private bool Add(ConsumerQueue queue)
    {
        offsets.Forget(queue.Queue);
        if (!_queues.TryAdd(queue.Queue, queue)) return false;
        Log.QueueAdded(logger, queue.Queue);
        return true;
    }

    private void Fetch(ConsumerQueue queue, Task told)
    {
        var fetching = Task.Run(async () =>
        {
            await told.ConfigureAwait(false);
            await fetch(queue).ConfigureAwait(false);
        });
        _fetching[queue] = fetching;
        fetching.ContinueWith(
            _ => _fetching.TryRemove(queue, out Task? _),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
    }

    /// <summary>
    /// Removes queues and reports their progress in the background, grouped by broker. A broker that doesn't answer then costs one timeout,
    /// and the consumer can add other queues meanwhile.
    /// </summary>
    private void Release(List<MessageQueue> names)
    {
        var idle = new List<ConsumerQueue>();
        foreach (var name in names)
        {
            if (!_queues.TryRemove(name, out var queue)) continue;
            queue.Drop();
            Log.QueueReleased(logger, name);
            if (locks is null || !Order.IsOrdered || queue.WhenIdleAsync().IsCompleted) idle.Add(queue);
            // A handler still processes some of its messages. The next owner waits for the lock, so that this handler's result still
            // counts.
            else _ = ReleaseAsync([queue], () => GiveUpAsync([queue], queue.WhenIdleAsync()));
        }

        if (idle.Count > 0) _ = ReleaseAsync(idle, () => GiveUpAsync(idle, Task.CompletedTask));
    }

    private async Task GiveUpAsync(List<ConsumerQueue> queues, Task idle)
    {
        foreach (var queue in queues) _finishing[queue] = true;
        await idle.ConfigureAwait(false);
        foreach (var queue in queues) _finishing.TryRemove(queue, out _);
        await offsets.PersistAsync([.. queues.Select(static queue => queue.Queue)], CancellationToken.None).ConfigureAwait(false);
        foreach (var queue in queues) offsets.Forget(queue.Queue);
        await events.RevokedAsync(queues.Select(static queue => queue.Queue)).ConfigureAwait(false);
        if (locks is not null) await locks.UnlockAsync(queues.FindAll(NeedsLock)).ConfigureAwait(false);
    }

    /// <summary>Keeps the queues from being assigned to this consumer again until the work is done.</summary>
    private async Task ReleaseAsync(List<ConsumerQueue> queues, Func<Task> work)
    {
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (var queue in queues) _releasing[queue.Queue] = released.Task;
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Log.RoundFailed(logger, "releasing queues", e.Message);
        }
        finally
        {
            foreach (var queue in queues) _releasing.TryRemove(queue.Queue, out _);
            released.SetResult();
            changed();
        }
    }
}
