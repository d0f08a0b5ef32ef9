using RocketAspire.Raft;

namespace RocketAspire.Broker.Raft;

/// <summary>What the node's loop tells the broker around it, on the loop's own thread: each call must return at once.</summary>
internal interface IRaftOwner
{
    /// <summary>
    /// This node is no longer leader and already refuses appends. The owner closes the leader's resources, then fails the waiting sends.
    /// </summary>
    void OnLeadershipLost();

    /// <summary>This node leads; it may serve when everything before <paramref name="markerEnd"/> is committed and applied.</summary>
    /// <param name="markerStart">Where the term begins.</param>
    /// <param name="markerEnd">Where its marker ends.</param>
    void OnElected(int term, long markerStart, long markerEnd);

    /// <summary>
    /// This node was elected but could not write its term's marker. It starts no election until the owner allows it again.
    /// </summary>
    void OnMarkerFailed();

    /// <summary>Everything before the offset is committed.</summary>
    void OnCommitted(long offset);

    /// <summary>This node takes no part in its group any more.</summary>
    void OnStopped(string reason);
}

/// <param name="Term">Highest term seen.</param>
/// <param name="LeaderId">Null when none is known.</param>
/// <param name="Commit">Committed bytes, as of the last change of the other members.</param>
/// <param name="Member">Whether the node's votes and acknowledgements count.</param>
/// <param name="Reason">Why there is no leader, as a message for users; otherwise empty.</param>
internal sealed record RaftStatus(RaftRole Role, int Term, string? LeaderId, long Commit, MemberState Member, string Reason);

/// <summary>The tables beside the log: changed by the leader of a term, and carried by a base to a node that is too far behind.</summary>
internal interface IRaftTables
{
    /// <summary>Completes when everything before the physical offset is committed and in the tables.</summary>
    ValueTask WaitAppliedAsync(long physicalOffset, CancellationToken cancellationToken = default);

    /// <summary>This node serves as the leader of the term: its tables take changes.</summary>
    void Lead(int term);

    /// <summary>The lead of the term is over: the tables take no more changes.</summary>
    void Follow(int term);

    /// <summary>Commits the delayed changes before a leadership transfer. Returns when they are committed, or can't be.</summary>
    Task FlushAsync();

    /// <summary>The committed tables. They fit any base, because log files are deleted only when the tables no longer need them.</summary>
    ReadOnlyMemory<byte> Export();

    /// <summary>Replaces the tables, durably: what follows their position in the log is applied to them.</summary>
    void Import(ReadOnlyMemory<byte> tables);
}
