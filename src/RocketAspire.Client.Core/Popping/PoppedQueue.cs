using RocketAspire.Client.Consuming;

namespace RocketAspire.Client.Popping;

/// <summary>
/// The popped messages of one queue that wait for a handler. It hands out no message that another member may have: none whose invisible
/// time has ended and, in order, none of an earlier pop or behind such a message.
/// </summary>
/// <param name="lost">Called for each message that the queue drops for this reason. The broker delivers it again.</param>
/// <param name="changed">Called when <see cref="IsBusy"/> may have changed.</param>
internal sealed class PoppedQueue(MessageQueue queue, bool isOrderly, Action<PopLease> lost, Action changed) : IDeliveryQueue
{
    private readonly Lock _gate = new();
    private readonly List<PopLease> _pending = [];

    // In order only: the pop whose messages the broker waits for; null: none that this member knows.
    private object? _pop;
    private (long Offset, int Count, long Since) _failures;
    private int _running;
    private HashSet<PopLease> _waiting = [];
    private bool _isReady;
    private bool _isSuspended;

    public MessageQueue Queue => queue;

    public bool IsOrdered => isOrderly;

    /// <summary>The inbox takes the messages out of a paused queue.</summary>
    public bool IsPausedByConsumer => false;

    public long LastConsumeMs { get; set; }

    /// <summary>The queue occupies a worker or waits for one.</summary>
    public bool IsBusy
    {
        get
        {
            lock (_gate) return _running > 0 || (_pending.Count > 0 && !_isSuspended);
        }
    }

    public int Running => Volatile.Read(ref _running);

    /// <summary>
    /// In order only: notes a failure of the call that began at this offset, and returns the number of earlier ones with the time of the
    /// first. The broker's count also contains stops and pauses, which must use up no retry.
    /// </summary>
    public (int Earlier, long Since) CountFailure(long offset, long now)
    {
        lock (_gate)
        {
            var isRepeated = _failures.Count > 0 && _failures.Offset == offset;
            _failures = isRepeated ? _failures with { Count = _failures.Count + 1 } : (offset, 1, now);
            return (_failures.Count - 1, _failures.Since);
        }
    }

    public void ForgetFailures()
    {
        lock (_gate) _failures = default;
    }

    /// <summary>Takes out the messages that have waited for a worker since the last call. In order these are all or none.</summary>
    public List<PopLease> RemoveStalled()
    {
        lock (_gate)
        {
            var waits = !isOrderly || (_running == 0 && !_isSuspended);
            var stalled = waits ? Remove(_waiting.Contains) : [];
            _waiting = waits ? [.. _pending] : [];
            return stalled;
        }
    }

    public void Put(PopLease lease)
    {
        lock (_gate)
        {
            // The broker has handed the queue out anew, from its first unfinished message.
            if (isOrderly && lease.Pop != _pop) DropPending();
            _pop = lease.Pop;
            _pending.Add(lease);
        }
    }

    public List<PopLease> Remove(Predicate<PopLease> match)
    {
        lock (_gate)
        {
            var removed = _pending.FindAll(match);
            _pending.RemoveAll(removed.Contains);
            return removed;
        }
    }

    /// <summary>
    /// In order only: the broker doesn't know that this message is finished, so the later ones of its pop must come again.
    /// </summary>
    public void Abandon(PopLease lease)
    {
        lock (_gate)
        {
            if (lease.Pop == _pop) DropPending();
        }
    }

    /// <summary>In order only: hands out nothing during the pause after a failure.</summary>
    public void SetSuspended(bool isSuspended)
    {
        lock (_gate) _isSuspended = isSuspended;
    }

    public bool TryBecomeReady()
    {
        lock (_gate) return !_isReady && !_isSuspended && _pending.Count > 0 && (_isReady = true);
    }

    public List<RocketMQReceivedMessage> Take(int max, bool exclusively)
    {
        lock (_gate)
        {
            _isReady = false;
            if (_isSuspended || (exclusively && _running > 0)) return [];
            if (!isOrderly) Remove(static lease => lease.IsExpired).ForEach(lost);
            else if (_pending.Exists(static lease => lease.IsExpired)) DropPending();
            List<RocketMQReceivedMessage> taken = [.. _pending.Take(max).Select(static lease => lease.Message)];
            _pending.RemoveRange(0, taken.Count);
            if (isOrderly) _waiting.Clear();
            if (taken.Count > 0) _running++;
            return taken;
        }
    }

    public void Ended()
    {
        lock (_gate) _running--;
        changed();
    }

    public void Return(IReadOnlyList<RocketMQReceivedMessage> messages)
    {
        var leases = messages.Where(static message => !message.Finished).Select(static message => message.Lease!).ToList();
        lock (_gate)
        {
            if (isOrderly && leases.Exists(lease => lease.Pop != _pop)) leases.ForEach(lost);
            else _pending.InsertRange(0, leases);
        }
    }

    private void DropPending()
    {
        _pending.ForEach(lost);
        _pending.Clear();
        _pop = null;
    }
}
