namespace RocketAspire.Raft;

internal enum RaftRole
{
    /// <summary>Has no vote: a new node whose group isn't formed yet, or one that lost its data and copies it.</summary>
    Learner,
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// <summary>Whether a node's votes and acknowledgements count. The numbers are stored on disk and sent on the wire.</summary>
internal enum MemberState
{
    /// <summary>New: neither voted nor stored anything, and doesn't know yet whether its group is new too.</summary>
    Blank = 0,

    /// <summary>Has lost its votes or its whole log. It neither votes nor counts toward a majority until a leader confirms it.</summary>
    Learner = 1,

    /// <summary>Remembers its votes but may have lost the log's tail. Its vote counts only in a unanimous election.</summary>
    Suspect = 2,

    Voter = 3,
}
