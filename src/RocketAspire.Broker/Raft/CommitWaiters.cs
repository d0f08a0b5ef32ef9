using RocketAspire.Broker.Replication;
using RocketAspire.Store;

namespace RocketAspire.Broker.Raft;

/// <summary>
/// Sends that wait until a majority holds them. A commit completes all below it in one pass; the loss of the lead fails all at once.
/// </summary>
internal sealed class CommitWaiters : IDisposable
{
    private readonly Lock _lock = new();
    private readonly WaitingWrites<ReplicationAck> _writes;
    private long _committed;

    // The term that this node leads; 0 when it leads none.
    private int _term;

    public CommitWaiters(TimeSpan timeout, TimeProvider time) => _writes = new(_lock, () => timeout, ReplicationAck.NoMajority, time);

    public void Open(int term)
    {
        lock (_lock) _term = term;
    }

    /// <summary>Fails all that wait; answers how many those were.</summary>
    public int Close()
    {
        List<WaitingWrites<ReplicationAck>.Waiter>? failed;
        lock (_lock) (_term, failed) = (0, _writes.Take());
        _writes.Complete(failed, ReplicationAck.LeadershipLost);
        return failed?.Count ?? 0;
    }

    public void Committed(long offset)
    {
        List<WaitingWrites<ReplicationAck>.Waiter>? committed;
        lock (_lock) (_committed, committed) = (offset, _writes.Take(offset));
        _writes.Complete(committed, ReplicationAck.Ok);
    }

    /// <summary>An offset alone identifies a record only within the term that this node leads now.</summary>
    public ValueTask<ReplicationAck> WaitAsync(AppendResult appended, CancellationToken cancellationToken, bool onlyAnswers = false)
    {
        lock (_lock)
        {
            if (_term == 0 || appended.Term != _term) return new(ReplicationAck.LeadershipLost);
            if (_committed >= appended.EndOffset) return new(ReplicationAck.Ok);
            return _writes.Add(appended.EndOffset, onlyAnswers, cancellationToken);
        }
    }

    public void Dispose()
    {
        Close();
        _writes.Dispose();
    }
}
