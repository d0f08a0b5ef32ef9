namespace RocketAspire.Raft;

/// <param name="Offset">The log's end, at which the bytes are appended.</param>
/// <param name="Bytes">Whole records of one term.</param>
internal readonly record struct RaftWrite(long Offset, ReadOnlyMemory<byte> Bytes);

/// <param name="Start">The log is emptied and begins here, a file's start.</param>
/// <param name="Terms">Terms before it; durable together with the empty log.</param>
/// <param name="Tables">The metadata that belong to it.</param>
internal sealed record RaftReset(long Start, IReadOnlyList<TermStart> Terms, ReadOnlyMemory<byte> Tables);

/// <summary>
/// What the driver has to do, in the order of the members, all of it before it calls the core again (only messages may go later, or be
/// lost).
/// </summary>
internal sealed class RaftOutput
{
    public static readonly RaftOutput Nothing = new();

    /// <summary>
    /// Why the core can't continue safely. The driver stops serving, logs the reason and leaves the store unchanged. No other member is
    /// set.
    /// </summary>
    public string? Violation { get; internal set; }

    /// <summary>The violation is no failed invariant: an operator has formed a new group without this node.</summary>
    public bool IsLeftOut { get; internal set; }

    /// <summary>
    /// This node is no longer leader. The driver first refuses appends, then closes the leader's address and fails all waiting sends.
    /// </summary>
    public bool LostLeadership { get; internal set; }

    /// <summary>
    /// A leadership transfer begins. The driver refuses appends, which are then certainly not stored, and the node stays leader.
    /// </summary>
    public bool HoldAppends { get; internal set; }

    /// <summary>To be fsynced before all that follows.</summary>
    public RaftState? State { get; internal set; }

    /// <summary>
    /// Only <see cref="RaftState.CommitFloor"/> rose: nothing has to wait for the state's fsync. States are still written in their order.
    /// </summary>
    public bool StateCanWait { get; internal set; }

    /// <summary>Empty the log and begin anew, durably.</summary>
    public RaftReset? ResetTo { get; internal set; }

    /// <summary>Cut the log's end, durably: what is cut must not come back beside new bytes.</summary>
    public long? TruncateTo { get; internal set; }

    /// <summary>Append the leader's bytes. No need to fsync them here: <see cref="RaftCore.LogChanged"/> tells of it later.</summary>
    public RaftWrite? Write { get; internal set; }

    /// <summary>
    /// This node leads the term. The driver appends its marker, even if producers are refused for other reasons, opens the log for
    /// producers, and calls <see cref="RaftCore.LogChanged"/>.
    /// </summary>
    public int? BecameLeader { get; internal set; }

    /// <summary>
    /// The driver appends another marker of this term, reopens the log for producers, and calls <see cref="RaftCore.LogChanged"/>. Set when
    /// a learner joins or a transfer has failed.
    /// </summary>
    public int? AppendMarker { get; internal set; }

    public IReadOnlyList<RaftMessage> Messages => Outgoing;

    /// <summary>The log is committed up to here, never less than before.</summary>
    public long? Commit { get; internal set; }

    internal List<RaftMessage> Outgoing { get; } = [];
}
