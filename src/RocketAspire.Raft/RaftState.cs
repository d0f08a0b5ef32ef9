namespace RocketAspire.Raft;

/// <summary>The founding record of a group: the nodes that were all running, without any data, at the same moment.</summary>
/// <param name="Number">0, and one more with each <see cref="RaftCore.BecomeNewGroupForced"/>.</param>
/// <param name="Incarnations">
/// Incarnations by peer id. A node that finds its own here is a voter, because it can't have voted or acknowledged anything before.
/// </param>
internal sealed record GroupRecord(int Number, IReadOnlyDictionary<string, string> Incarnations);

/// <summary>What must survive a restart. The driver fsyncs it before it carries out anything else of the same output.</summary>
/// <param name="Term">Highest term seen.</param>
/// <param name="VotedFor">Who got this node's vote in <paramref name="Term"/>.</param>
/// <param name="Incarnation">
/// Replaced whenever the node has lost state, so that peers can distinguish its messages from those sent before the loss.
/// </param>
/// <param name="Member">Whether the node's votes and acknowledgements count.</param>
/// <param name="Group">Null until a group is formed.</param>
/// <param name="CommitFloor">The log was at least this long, durable and committed, in bytes; a log that ends before is damaged.</param>
/// <param name="HasLog">The log has held durable bytes, so an empty log means that it was deleted.</param>
internal sealed record RaftState(
    int Term,
    string? VotedFor,
    string Incarnation,
    MemberState Member,
    GroupRecord? Group,
    long CommitFloor,
    bool HasLog
)
{
    public static RaftState NewNode(Random random) => new(0, null, NewIncarnation(random), MemberState.Blank, null, 0, HasLog: false);

    /// <summary>A node whose state can't be read though it has a log.</summary>
    public static RaftState Unreadable(Random random) => new(0, null, NewIncarnation(random), MemberState.Learner, null, 0, HasLog: true);

    /// <summary>The state could be read, but the log's end may be lost: damaged, or (with ASYNC_FLUSH) the machine stopped.</summary>
    public RaftState AfterLostBytes(Random random) =>
        this with { Member = Member == MemberState.Voter ? MemberState.Suspect : Member, Incarnation = NewIncarnation(random) };

    /// <summary>Whether the log lacks bytes that it is known to have held.</summary>
    internal bool LacksBytes(long logEnd) => logEnd < CommitFloor || (HasLog && logEnd == 0);

    internal static string NewIncarnation(Random random)
    {
        Span<byte> bytes = stackalloc byte[12];
        random.NextBytes(bytes);
        return Convert.ToHexStringLower(bytes);
    }
}
