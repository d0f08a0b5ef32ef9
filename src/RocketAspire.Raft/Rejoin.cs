namespace RocketAspire.Raft;

/// <summary>When a node that lost its data gets its vote back: the leader's view of one peer.</summary>
/// <remarks>
/// Such a node may have acknowledged records that it no longer has. Its log is complete again once it holds a record that the leader
/// appended after learning of the loss, and that a majority holds without this node. The leader then sends a <see cref="JoinConfirm"/>, and
/// <see cref="RaftCore"/> makes the node a voter.
/// </remarks>
internal sealed class Rejoin
{
    // The log's end when the peer's current incarnation first reported that it has no vote; -1 when it has one.
    private long _floor = -1;

    // All nodes elected this leader, including the suspects. Their logs are therefore no longer than its own, and no majority has to
    // confirm that.
    private bool _isCommitted;

    /// <summary>The end of the record that the peer must hold; -1 until there is such a record.</summary>
    public long Barrier { get; private set; } = -1;

    /// <summary>The peer has no vote yet.</summary>
    public bool IsOpen => _floor >= 0;

    /// <summary>The peer waits for a record that isn't appended yet.</summary>
    public bool NeedsRecord => IsOpen && Barrier < 0;

    public void Begin(long logEnd)
    {
        if (_floor < 0) _floor = logEnd;
    }

    public void End() => _floor = Barrier = -1;

    /// <summary>Resets this state for a new incarnation of the peer.</summary>
    public void Forget()
    {
        End();
        _isCommitted = false;
    }

    public void ElectedByAll() => _isCommitted = true;

    /// <param name="termStart">Where the leader's own term begins in it.</param>
    public void LogGrew(long logEnd, long termStart)
    {
        if (NeedsRecord && logEnd > Math.Max(_floor, termStart)) Barrier = logEnd;
    }

    /// <param name="match">What the peer holds durably.</param>
    /// <param name="commit">What a majority of the voters holds.</param>
    public bool HasVoteBack(long match, long commit) => Barrier >= 0 && match >= Barrier && (_isCommitted || commit >= Barrier);
}
