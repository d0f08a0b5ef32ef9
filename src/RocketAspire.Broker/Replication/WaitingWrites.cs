using RocketAspire.Remoting;

namespace RocketAspire.Broker.Replication;

/// <summary>Writes that wait for the disk or for other nodes, in the order of the log. Its owner's lock guards it.</summary>
/// <remarks>
/// The thread that learns of a confirmation, a commit or a sync answers all senders that it releases. Waking a thread takes longer than
/// serving a message, and answers that leave together make the next requests arrive together. Only sends continue on that thread, because
/// they never block. Transactions, timers and pops continue on the thread pool.
/// </remarks>
internal sealed class WaitingWrites<T> : IDisposable
{
    private readonly PriorityQueue<Waiter, long> _waiters = new();
    private readonly Lock _gate;
    private readonly Func<TimeSpan> _timeout;
    private readonly T _late;
    private readonly TimeProvider _time;
    private readonly ITimer _sweep;
    private bool _isSweeping;

    /// <param name="gate">The owner's lock.</param>
    /// <param name="late">The outcome of a wait that took longer.</param>
    public WaitingWrites(Lock gate, Func<TimeSpan> timeout, T late, TimeProvider time)
    {
        (_gate, _timeout, _late, _time) = (gate, timeout, late, time);
        _sweep = time.CreateTimer(_ => Sweep(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Where the first write ends; null when none waits.</summary>
    public long? FirstEnd => _waiters.TryPeek(out _, out var endOffset) ? endOffset : null;

    // A write may wait this much longer than the timeout; it saves a timer for each one.
    private TimeSpan SweepEvery => TimeSpan.FromMilliseconds(Math.Max(10, _timeout().TotalMilliseconds / 20));

    /// <summary>Completes the waiters, outside the lock. The answers to one connection are combined.</summary>
    public void Complete(List<Waiter>? waiters, T outcome)
    {
        if (waiters is null) return;
        using var scope = WriteScope.Begin();
        foreach (var waiter in waiters) waiter.SetResult(outcome);
    }

    /// <param name="onlyAnswers">See <see cref="IReplicatedWrites.WaitReplicatedAsync"/>.</param>
    public ValueTask<T> Add(long endOffset, bool onlyAnswers, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(_time.GetTimestamp(), onlyAnswers);
        if (!_isSweeping) _sweep.Change(SweepEvery, SweepEvery);
        _isSweeping = true;
        _waiters.Enqueue(waiter, endOffset);
        return new(waiter.Task.WaitAsync(cancellationToken));
    }

    /// <summary>Removes the writes that end at or before the offset, for <see cref="Complete"/>; null when there is none.</summary>
    public List<Waiter>? Take(long offset = long.MaxValue)
    {
        List<Waiter>? taken = null;
        while (_waiters.TryPeek(out _, out var endOffset) && endOffset <= offset) (taken ??= []).Add(_waiters.Dequeue());
        return taken;
    }

    public void Dispose() => _sweep.Dispose();

    private void Sweep()
    {
        List<Waiter>? late = null;
        lock (_gate)
        {
            var all = _waiters.UnorderedItems.ToArray();
            _waiters.Clear();
            foreach (var (waiter, endOffset) in all)
            {
                if (_time.GetElapsedTime(waiter.Since) >= _timeout()) (late ??= []).Add(waiter);
                else _waiters.Enqueue(waiter, endOffset);
            }

            _isSweeping = all.Length > 0;
            if (!_isSweeping) _sweep.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        Complete(late, _late);
    }

    internal sealed class Waiter(long since, bool onlyAnswers)
        : TaskCompletionSource<T>(onlyAnswers ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Since => since;
    }
}
