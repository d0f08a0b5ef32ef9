namespace RocketAspire.Raft;

/// <summary>The decisions of one node. Pure: no I/O, no clock, no randomness but what is handed in. One thread at a time.</summary>
/// <remarks>
/// After each call the driver takes the output and carries it out before the next call.
/// The algorithm is Raft (https://raft.github.io/raft.pdf) with pre-vote, leader check and leadership transfer (Ongaro's
/// dissertation, https://github.com/ongardie/dissertation, 3.10, 6.4.1 and 9.6). Instead of an index stands a byte offset.
/// </remarks>
internal sealed class RaftCore
{
    private readonly RaftOptions _options;
    private readonly IRaftLog _log;
    private readonly DurableState _state;
    private readonly PeerTable _peers;
    private readonly Outbox _outbox;
    private readonly FollowerLog _followerLog;
    private readonly Founding _founding;
    private readonly RunningClock _clock;
    private readonly ElectionTimeout _timeout;
    private readonly Election _election;
    private readonly OutputCheck _check;
    private Leadership? _leadership;
    private bool _broken;
    private string? _resigned;

    /// <param name="options">Validated here.</param>
    /// <param name="state">As loaded; see <see cref="RaftState"/> for one that is missing or damaged.</param>
    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    public RaftCore(RaftOptions options, RaftState state, IRaftLog log, Random random, long nowMs)
    {
        options.Validate();
        (_options, _log) = (options, log);
        _clock = new RunningClock(options, nowMs);
        _state = new DurableState(state);
        _check = new OutputCheck(state);
        _peers = new PeerTable(options);
        _outbox = new Outbox(options.SelfId, _state);
        _followerLog = new FollowerLog(log, _outbox);
        _founding = new Founding(options, _state, log, _peers, _outbox, random);
        _timeout = new ElectionTimeout(options);
        _election = new Election(options, _state, _followerLog, _peers, _outbox, new ElectionTimer(options, _timeout, random));
        _state.Touch();
        if (state.Member == MemberState.Blank && (log.End > 0 || log.Terms.Count > 0)) _state.Become(MemberState.Learner);
        if (state.Member == MemberState.Voter && state.LacksBytes(log.End)) _state.LostBytes(random);
        // The saved state may have been unreadable. A leader whose term is older than the log's last one must still be rejected.
        if (log.Terms is [.., var last] && last.Term > state.Term) _state.Enter(last.Term, null);
        _followerLog.Restore(Math.Min(state.CommitFloor, log.End));
        if (_state.Votes) _election.GotVote(nowMs);
    }

    public RaftRole Role => _election.Role;

    public int Term => _state.Term;

    public string? LeaderId => _election.LeaderId;

    /// <summary>Whether this node leads, and a majority has answered it since it last stalled for an election timeout.</summary>
    public bool IsConfirmedLeader => _leadership?.IsConfirmed == true;

    /// <summary>The driver's time without this node's stalls. The times in <see cref="Peers"/> are on this clock.</summary>
    public long RunningMs => _clock.NowMs;

    /// <summary>The shortest election timeout now: <see cref="RaftOptions.ElectionTimeoutMinMs"/>, or up to eight times that.</summary>
    public int ElectionTimeoutMs => _timeout.MinMs;

    /// <summary>Bytes before it never change.</summary>
    public long Commit => _followerLog.Commit;

    /// <summary>The state that the core has output, or is about to output, for saving.</summary>
    public RaftState State => _state.Current;

    public string SelfId => _options.SelfId;

    public IReadOnlyList<PeerStatus> Peers => Explanation.Peers(_options, _state, _peers, _leadership, _log, RunningMs);

    /// <summary>Why there is no leader, as a message for users; empty when there is one.</summary>
    public string Reason => Explanation.WhyNoLeader(_options, _state, _peers, LeaderId, CanLead, _resigned, RunningMs);

    /// <summary>
    /// False keeps this node from asking for votes: its disk is full, or its metadata can't be read. It still follows and votes.
    /// </summary>
    public bool CanLead { get; set; } = true;

    /// <summary>Time passes; to be called every 10 to 20 ms.</summary>
    public void Tick(long nowMs)
    {
        if (!Begin(nowMs)) return;
        _timeout.Tick(RunningMs);
        if (_founding.Tick(Role, LeaderId, RunningMs)) _election.GotVote(RunningMs);
        if (_leadership?.CannotWrite(RunningMs, _timeout.MaxMs) == true) _election.Postpone(RunningMs);
        else if (_leadership?.Tick(RunningMs, _timeout.MaxMs) == false) _election.StepDown(RunningMs);
        _election.Tick(CanLead, RunningMs);
        _state.RaiseFloor(Math.Min(Commit, _log.Durable), RunningMs);
        Settle();
    }

    public void Step(RaftMessage message, long nowMs)
    {
        if (!Begin(nowMs)) return;
        var header = message.Header;
        if (header.To != _options.SelfId || _peers.Find(header.From) is not { } peer) return;
        if (message is Hello hello)
        {
            OnHello(peer, hello);
        }
        else if (header.ToIncarnation != _state.Incarnation)
        {
            // The message is for an earlier incarnation of this node. A Hello introduces the current one to the peer.
            _founding.Ask(peer, RunningMs);
        }
        else
        {
            var isKnown = peer.Incarnation == header.Incarnation;
            if (isKnown && peer.IsExpected) _timeout.SilenceEnded(RunningMs - peer.LastHeardMs, RunningMs);
            if (isKnown) peer.LastHeardMs = RunningMs;
            else _founding.Ask(peer, RunningMs);
            Dispatch(peer, message, isKnown);
            peer.IsExpected = isKnown && (Role == RaftRole.Leader || LeaderId == peer.Id);
        }

        Settle();
    }

    /// <summary>The log's end or its durable part moved: by producers, by a sync, by the driver's own writing.</summary>
    public void LogChanged(long nowMs)
    {
        if (!Begin(nowMs)) return;
        if (_leadership is not null) _leadership.LogChanged(RunningMs);
        else if (LeaderId is { } leader && _peers.Find(leader) is { } peer) _followerLog.Changed(peer, _state.Member);
    }

    /// <summary>A peer's connection broke and a new one was refused: a hint that its process is gone.</summary>
    public void PeerDown(string peer, long nowMs)
    {
        if (!Begin(nowMs) || _peers.Find(peer) is not { } known) return;
        known.IsExpected = false;
        if (_leadership?.Of(known) is { } follower) _leadership.Disconnected(follower);
        else _election.PeerDown(peer, RunningMs);
    }

    /// <summary>A leader hands over, to the peer that is most caught up when none is named. It may fail; then it goes on leading.</summary>
    public void TransferLeadership(string? to, long nowMs)
    {
        if (Begin(nowMs)) _leadership?.HandOver(to, RunningMs);
    }

    /// <summary>
    /// Makes a leader step down at once because it can't serve, as when its disk fails. The other nodes start their elections first.
    /// </summary>
    /// <param name="nowMs">Monotonic milliseconds.</param>
    public void Resign(string reason, long nowMs)
    {
        if (!Begin(nowMs) || _leadership is null) return;
        _resigned = reason;
        _election.Postpone(RunningMs);
        Settle();
    }

    /// <summary>
    /// Implements --force-new-group. Once a majority answers, this node's log becomes the group's, and whatever else the others
    /// acknowledged is discarded.
    /// </summary>
    public void BecomeNewGroupForced() => _founding.Force();

    /// <summary>Takes the actions that the driver must carry out now.</summary>
    public RaftOutput TakeOutput()
    {
        if (_log.Durable > 0) _state.HasLog(!_outbox.EmptiesLog);
        if (_state.IsChanged) _state.Take(_outbox.Output);
        var output = _outbox.Take();
        if (output != RaftOutput.Nothing && _check.Violation(output, Role == RaftRole.Leader, _log.End) is { } violation)
            output = new RaftOutput { Violation = violation };
        if (output.Violation is not null) _broken = true;
        return output;
    }

    private bool Begin(long nowMs)
    {
        var gapMs = _clock.Advance(nowMs);
        if (_leadership is not null) _timeout.SilenceEnded(gapMs, RunningMs);
        if (gapMs >= _options.ElectionTimeoutMinMs) _leadership?.Stalled();
        return !_broken;
    }

    private void OnHello(Peer peer, Hello hello)
    {
        var before = peer.Incarnation;
        if (_founding.Heard(peer, hello, RunningMs)) _election.GotVote(RunningMs);
        if (peer.Incarnation != before) _election.PeerKnown(peer);
    }

    private void Dispatch(Peer peer, RaftMessage message, bool isKnown)
    {
        switch (message)
        {
            case PreVote asked:
                _election.On(asked, RunningMs);
                return;
            case Vote asked:
                _election.On(asked, RunningMs);
                return;
        }

        var term = message.Header.Term;
        if (_state.Member == MemberState.Blank) return;
        if (term > _state.Term) _election.Follow(term, message is Append or InstallBase ? peer.Id : null, RunningMs);
        Settle();
        if (isKnown) peer.Member = MemberOf(message) ?? peer.Member;
        switch (message)
        {
            case PreVoteAnswer answer when isKnown:
                _election.On(answer, RunningMs);
                break;
            case VoteAnswer answer when isKnown:
                _election.On(answer);
                break;
            case AppendAnswer answer when isKnown && term == _state.Term && _leadership?.Of(peer) is { } follower:
                _leadership.Answered(follower, answer, RunningMs);
                break;
            case Append or InstallBase:
                OnLeader(peer, message, term);
                break;
            case JoinConfirm confirm when term == _state.Term && LeaderId == peer.Id && _state.Member != MemberState.Voter:
                OnJoinConfirm(peer, confirm);
                break;
            case TimeoutNow when term == _state.Term && LeaderId == peer.Id && _state.Member == MemberState.Voter && CanLead:
                _election.TakeOver(RunningMs);
                break;
        }
    }

    private static MemberState? MemberOf(RaftMessage message) => message switch
    {
        PreVoteAnswer answer => answer.Member,
        VoteAnswer answer => answer.Member,
        AppendAnswer answer => answer.Member,
        _ => null,
    };

    private void OnLeader(Peer peer, RaftMessage message, int term)
    {
        if (term < _state.Term)
        {
            // Tells the stale leader of the newer term.
            _outbox.Send(new AppendAnswer(_outbox.Answer(message.Header), 0, true, 0, 0, _log.End, [], false, _state.Member));
            return;
        }

        _election.Follow(term, peer.Id, RunningMs);
        // Producers may still be appending to the log that this node has just led. The new leader will resend the message.
        if (_outbox.LostLeadership) return;
        if (message is Append append) _followerLog.Take(append, _state.Member);
        else _followerLog.Take((InstallBase)message, _state.Member);
    }

    private void OnJoinConfirm(Peer leader, JoinConfirm confirm)
    {
        if (_followerLog.Match < confirm.Barrier) return;
        // A peer may hold a vote that an earlier incarnation gave in this term. The term has a leader, so this node needn't vote in it
        // again.
        _state.Become(MemberState.Voter);
        if (_state.Current.VotedFor is null) _state.VoteFor(leader.Id);
        _election.Follow(_state.Term, leader.Id, RunningMs);
        _followerLog.Acknowledge(leader, _state.Member);
    }

    /// <summary>Starts or ends the leadership to match the election's result.</summary>
    private void Settle()
    {
        if (Role == RaftRole.Leader == (_leadership is not null)) return;
        if (_leadership is null)
        {
            _resigned = null;
            _leadership = new Leadership(_options, _log, _peers, _outbox, _followerLog, Term, RunningMs);
            if (_election.Ballot.IsUnanimous) _leadership.ElectedByAll();
            _outbox.Output.BecameLeader = Term;
        }
        else
        {
            _leadership = null;
            _outbox.Output.LostLeadership = true;
        }
    }
}
