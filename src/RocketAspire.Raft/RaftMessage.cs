namespace RocketAspire.Raft;

/// <param name="ToIncarnation">
/// The receiver's incarnation as the sender knows it. A message to an earlier one is dropped. Empty only in <see cref="Hello"/>.
/// </param>
internal readonly record struct RaftHeader(string From, string To, string Incarnation, string ToIncarnation, int Term);

/// <summary>A one-way message between two nodes of a group. It may be lost, duplicated, delayed or reordered.</summary>
internal abstract record RaftMessage(RaftHeader Header);

/// <summary>Asks whether the receiver would vote for the sender in the next term. It changes the state of neither node.</summary>
/// <param name="LastTerm">Term of the last record.</param>
internal sealed record PreVote(RaftHeader Header, int LastTerm, long LastOffset) : RaftMessage(Header);

/// <param name="NextTerm">The term that was asked about.</param>
internal sealed record PreVoteAnswer(RaftHeader Header, int NextTerm, bool Granted, MemberState Member) : RaftMessage(Header);

/// <param name="Header">Its term is the one that the candidate wants to lead.</param>
/// <param name="LastTerm">Term of the last record.</param>
/// <param name="Transfer">The leader requested this election, so a voter doesn't refuse because it still hears the leader.</param>
internal sealed record Vote(RaftHeader Header, int LastTerm, long LastOffset, bool Transfer) : RaftMessage(Header);

internal sealed record VoteAnswer(RaftHeader Header, bool Granted, MemberState Member) : RaftMessage(Header);

/// <summary>Records that follow a prefix, or (without bytes) a heartbeat that asks whether the prefix is there.</summary>
/// <param name="PrevOffset">Where the bytes begin.</param>
/// <param name="PrevTerm">Term of the record that ends there.</param>
/// <param name="EntryTerm">Term of the bytes.</param>
/// <param name="Bytes">Whole records of one term.</param>
/// <param name="Sequence">Rising; the answer repeats it.</param>
internal sealed record Append(
    RaftHeader Header,
    long PrevOffset,
    int PrevTerm,
    int EntryTerm,
    ReadOnlyMemory<byte> Bytes,
    long Commit,
    long Sequence
) : RaftMessage(Header);

/// <param name="Sequence">Of the newest <see cref="Append"/> that this answers.</param>
/// <param name="Rejected">The prefix isn't there: look at <paramref name="End"/> and <paramref name="Terms"/>.</param>
/// <param name="Match">The log agrees with the leader's so far, and may be acknowledged.</param>
/// <param name="Verified">The log agrees with the leader's so far, written but maybe not fsynced.</param>
/// <param name="Terms">When rejected: the newest terms of the follower that begin before the prefix's end.</param>
/// <param name="TermsCut">The follower has older terms than those listed.</param>
/// <param name="Member">Only a voter's match is counted.</param>
internal sealed record AppendAnswer(
    RaftHeader Header,
    long Sequence,
    bool Rejected,
    long Match,
    long Verified,
    long End,
    IReadOnlyList<TermStart> Terms,
    bool TermsCut,
    MemberState Member
) : RaftMessage(Header);

/// <summary>Identifies a node, as a question or an answer. It is the only message that is sent to a peer of unknown incarnation.</summary>
/// <param name="IsAnswer">False asks the receiver to identify itself too.</param>
/// <param name="Round">The asker's count, repeated in the answer.</param>
/// <param name="PeerIds">As configured at the sender.</param>
/// <param name="Record">The founding record of the sender's group, if it has one.</param>
internal sealed record Hello(
    RaftHeader Header,
    bool IsAnswer,
    long Round,
    string Group,
    IReadOnlyList<string> PeerIds,
    MemberState Member,
    GroupRecord? Record,
    long End
) : RaftMessage(Header);

/// <summary>
/// Makes a learner a voter once it holds the leader's log up to the offset, which covers all that it may have acknowledged before.
/// </summary>
internal sealed record JoinConfirm(RaftHeader Header, long Barrier) : RaftMessage(Header);

/// <summary>Sent by a leader that transfers leadership: the receiver starts an election at once.</summary>
internal sealed record TimeoutNow(RaftHeader Header) : RaftMessage(Header);

/// <summary>
/// Tells a peer to restart its log at the start of a file, because the leader has deleted the records that the peer lacks.
/// </summary>
/// <param name="Start">Where the log is to begin; everything before is committed.</param>
/// <param name="Terms">Terms that began before <paramref name="Start"/>.</param>
/// <param name="Tables">The metadata as of some offset at or after <paramref name="Start"/>. Empty when it leaves the core: the driver puts
/// it in before it sends.</param>
/// <param name="Sequence">Rising; the answer repeats it.</param>
internal sealed record InstallBase(
    RaftHeader Header, long Start, IReadOnlyList<TermStart> Terms, ReadOnlyMemory<byte> Tables, long Sequence)
    : RaftMessage(Header);
