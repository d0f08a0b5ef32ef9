namespace RocketAspire.Raft;

/// <summary>A leader's view of one peer.</summary>
/// <remarks>
/// The leader probes with one empty append at a time until it knows where the logs diverge. Then it sends records without waiting.
/// </remarks>
internal sealed class Progress(Peer peer, RaftOptions options)
{
    public Peer Peer => peer;

    /// <summary>The incarnation of the peer that this progress describes.</summary>
    public string Incarnation { get; private set; } = "";

    /// <summary>Null until it answered in this term.</summary>
    public MemberState? Member { get; private set; }

    /// <summary>The offset up to which the peer has acknowledged durable bytes.</summary>
    public long Match { get; private set; }

    /// <summary>Where the next append begins.</summary>
    public long Next { get; set; }

    public bool Probing { get; private set; } = true;

    public long BaseSentMs { get; set; } = long.MinValue / 2;

    public long LastSentMs { get; set; } = long.MinValue / 2;

    public long LastHeardMs { get; set; }

    /// <summary>The newest message that the peer has answered.</summary>
    public long HeardSequence { get; set; }

    public long SentCommit { get; set; }

    /// <summary>Since when it has been answering as a voter without a break.</summary>
    public long SteadySinceMs { get; private set; }

    /// <summary>The progress of a peer that lost data toward voting again.</summary>
    public Rejoin Rejoin { get; } = new();

    // Limit of the bytes in flight. It is small after a rejection and doubles as bytes arrive, so that a peer with a full disk isn't
    // flooded.
    private long _window = options.MaxBatchBytes;
    private long _refusedAt = -1;

    // Sequence of the first probe at the current offset. Answers to older messages are ignored. Repeated probes don't raise it: with
    // answers slower than heartbeats, every answer would be ignored.
    private long _probeSequence = long.MaxValue;
    private long _answered;

    public bool HasRoom => Next - Match < _window;

    public void Meet(string incarnation, long next, long nowMs)
    {
        Incarnation = incarnation;
        Member = null;
        Match = 0;
        Rejoin.Forget();
        _answered = 0;
        _refusedAt = -1;
        SteadySinceMs = nowMs;
        Probe(next);
    }

    /// <summary>Moves the probe to the offset. Returns false when it was there already.</summary>
    public bool ProbeAt(long common)
    {
        Probe(common);
        if (common == _refusedAt) return false;
        _refusedAt = common;
        return true;
    }

    public void Probe(long next)
    {
        Next = next;
        Probing = true;
        _probeSequence = long.MaxValue;
        _window = options.MaxBatchBytes;
    }

    public void Asked(long sequence)
    {
        if (Probing) _probeSequence = Math.Min(_probeSequence, sequence);
    }

    public void IsMember(MemberState member, long end, long nowMs)
    {
        if (Member != member) SteadySinceMs = nowMs;
        Member = member;
        if (member == MemberState.Voter) Rejoin.End();
        else Rejoin.Begin(end);
    }

    /// <summary>Returns true when the rejection answers the current probe, and so shows where the logs diverge.</summary>
    public bool Refused(AppendAnswer answer)
    {
        if (answer.Sequence < _probeSequence || answer.Sequence <= _answered) return false;
        _answered = answer.Sequence;
        SteadySinceMs = LastHeardMs;
        // A peer that lost acknowledged bytes normally has a new incarnation. If it doesn't, the leader at least resends them.
        Match = Math.Min(Match, answer.End);
        return true;
    }

    public void Accepted(AppendAnswer answer)
    {
        _answered = Math.Max(_answered, answer.Sequence);
        if (answer.Match > Match)
        {
            Match = answer.Match;
            _window = Math.Min(2 * _window, options.MaxInFlightBytes);
        }

        if (answer.Sequence < _probeSequence) return;
        Next = Probing ? answer.Verified : Math.Max(Next, answer.Verified);
        Probing = false;
    }
}
