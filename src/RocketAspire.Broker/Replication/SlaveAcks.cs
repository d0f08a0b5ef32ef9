namespace RocketAspire.Broker.Replication;

/// <summary>
/// What each connected slave has acknowledged, and the writers that wait for it. An acknowledgement completes every
/// writer below it in one pass. One lock; nothing is awaited under it.
/// </summary>
internal sealed class SlaveAcks : IDisposable
{
    private readonly int _acksNeeded;
    private readonly long _fallbehindMaxBytes;
    private readonly TimeProvider _time;
    private readonly WaitingWrites<ReplicationAck> _writes;
    private readonly Lock _lock = new();

    // Acknowledged offset of each slave whose HA connection is up.
    private readonly Dictionary<long, long> _acked = [];

    // Slaves that were just told to connect: offset they hold, and since when. For a moment they count as connected.
    private readonly Dictionary<long, (long Offset, long Since)> _expected = [];

    // What _acksNeeded slaves hold; -1 while fewer are connected. May go back when a slave leaves.
    private long _replicated = -1;
    private bool _closed;

    public SlaveAcks(int acksNeeded, long fallbehindMaxBytes, TimeSpan timeout, TimeProvider time)
    {
        _acksNeeded = acksNeeded;
        _fallbehindMaxBytes = fallbehindMaxBytes;
        _time = time;
        _writes = new(_lock, () => timeout, ReplicationAck.SlaveTimeout, time);
    }

    /// <inheritdoc cref="ReplicationOptions.WaitsForMissingSlave"/>
    public bool WaitsForMissingSlave { get; init; }

    /// <summary>
    /// The lowest offset that a connected slave has acknowledged; the log is needed from there on. <see cref="long.MaxValue"/> without
    /// slaves.
    /// </summary>
    public long NearestAck
    {
        get
        {
            lock (_lock) return _acked.Count == 0 ? long.MaxValue : _acked.Values.Min();
        }
    }

    /// <summary>How long a slave may take from the handshake to its HA connection before writers are told that there is none.</summary>
    public static readonly TimeSpan ExpectFor = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A slave agreed with this master and is about to connect: writers wait for it instead of being told at once that there is none.
    /// </summary>
    public void Expect(long slaveId, long offset)
    {
        lock (_lock) _expected[slaveId] = (offset, _time.GetTimestamp());
    }

    /// <summary>
    /// The same, unless the slave hasn't connected since its last handshake. A slave whose disk has failed repeats the handshake for ever.
    /// </summary>
    internal void ExpectOnce(long slaveId, long offset)
    {
        lock (_lock) _expected.TryAdd(slaveId, (offset, _time.GetTimestamp()));
    }

    /// <summary>A slave is connected and holds the log up to <paramref name="offset"/>.</summary>
    public void OnAck(long slaveId, long offset)
    {
        List<WaitingWrites<ReplicationAck>.Waiter>? replicated;
        lock (_lock)
        {
            _acked[slaveId] = offset;
            _expected.Remove(slaveId);
            Recompute();
            replicated = _writes.Take(_replicated);
        }
        _writes.Complete(replicated, ReplicationAck.Ok);
    }

    /// <summary>A slave's connection is gone. Writers that waited for it learn it at once if no other slave can answer.</summary>
    public void OnSlaveGone(long slaveId)
    {
        List<WaitingWrites<ReplicationAck>.Waiter>? failed;
        lock (_lock)
        {
            _acked.Remove(slaveId);
            Recompute();
            var coming = _expected.Values.Count(expected => _time.GetElapsedTime(expected.Since) <= ExpectFor);
            failed = !WaitsForMissingSlave && _acked.Count + coming < _acksNeeded ? _writes.Take() : null;
        }
        _writes.Complete(failed, ReplicationAck.SlaveNotAvailable);
    }

    public ValueTask<ReplicationAck> WaitAsync(long endOffset, CancellationToken cancellationToken, bool onlyAnswers = false)
    {
        if (_acksNeeded == 0) return new(ReplicationAck.Ok);
        lock (_lock)
        {
            if (_replicated >= endOffset) return new(ReplicationAck.Ok);
            if (_closed || (!WaitsForMissingSlave && NearSlaves(endOffset) < _acksNeeded)) return new(ReplicationAck.SlaveNotAvailable);
            return _writes.Add(endOffset, onlyAnswers, cancellationToken);
        }
    }

    public void Dispose()
    {
        List<WaitingWrites<ReplicationAck>.Waiter>? failed;
        lock (_lock)
        {
            _closed = true;
            failed = _writes.Take();
        }
        _writes.Complete(failed, ReplicationAck.SlaveNotAvailable);
        _writes.Dispose();
    }

    private int NearSlaves(long endOffset)
    {
        var near = 0;
        foreach (var acked in _acked.Values) near += endOffset - acked < _fallbehindMaxBytes ? 1 : 0;
        if (near < _acksNeeded && _expected.Count > 0)
        {
            foreach (var (slaveId, expected) in _expected)
            {
                if (_time.GetElapsedTime(expected.Since) > ExpectFor)
                {
                    // A plain slave has a new negative id for each connection. The entries of the others stay for ExpectOnce.
                    if (slaveId < 0) _expected.Remove(slaveId);
                }
                else if (!_acked.ContainsKey(slaveId) && endOffset - expected.Offset < _fallbehindMaxBytes)
                {
                    near++;
                }
            }
        }
        return near;
    }

    private void Recompute()
    {
        if (_acked.Count < _acksNeeded || _acksNeeded == 0)
        {
            _replicated = -1;
        }
        else if (_acksNeeded == 1)
        {
            _replicated = -1;
            foreach (var acked in _acked.Values) _replicated = Math.Max(_replicated, acked);
        }
        else
        {
            _replicated = _acked.Values.OrderDescending().ElementAt(_acksNeeded - 1);
        }
    }
}
