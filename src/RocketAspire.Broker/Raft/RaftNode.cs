using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Settings;
using RocketAspire.Raft;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Raft;

/// <summary>
/// Drives the core: one thread takes what comes in (peers' messages, time, news of the log), asks the core, and carries out
/// its answer before it asks again.
/// </summary>
/// <remarks>
/// No timer delays an append: it wakes the loop, which sends all bytes appended since its last turn. Appends that arrive while the loop
/// works are combined into one message, as they are into one sync.
/// </remarks>
internal sealed class RaftNode : IPeerInbox, IAsyncDisposable
{
    private const int TickMs = 10;
    private const int RepairRetryMs = 1000;

    // Further messages are dropped, which the core tolerates. A sender keeps far fewer in flight.
    private const int MaxInbox = 100_000;

    // A group without a leader is logged after this time.
    private const int LeaderlessMs = 3000;

    private readonly RaftGroupOptions _options;
    private readonly RaftCore _core;
    private readonly RaftOutputs _outputs;
    private readonly RaftNodeParts _parts;
    private readonly IRaftOwner _owner;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _started;
    private readonly ConcurrentQueue<Action<RaftCore, long>> _inbox = new();
    private readonly Signal _wakeup = new();
    private readonly Thread _thread;
    private int _inboxCount;
    private int _logMoved = 1;
    private long _lastTickMs = -TickMs;
    private long _lastTurn;
    private long _leaderHeardAt;
    private (long At, long AskedMs) _repair = (-1, 0);
    private long _leaderlessSinceMs;
    private string _loggedReason = "";
    private int _timeoutMs;
    private volatile bool _isConfirmedLeader;
    private volatile bool _wasLastLeader;
    private volatile bool _stopping;

    public RaftNode(RaftGroupOptions options, RaftState state, RaftNodeParts parts, IRaftOwner owner, TimeProvider time, ILogger logger)
    {
        _options = options;
        _parts = parts;
        _owner = owner;
        _time = time;
        _logger = logger;
        _started = time.GetTimestamp();
        _lastTurn = _started;
        _core = new RaftCore(CoreOptions(options), state, parts.Log, new Random(), 0);
        _timeoutMs = _core.ElectionTimeoutMs;
        if (options.ForceNewGroup) _core.BecomeNewGroupForced();
        _outputs = new RaftOutputs(_core, parts, owner, OnLogMoved, Publish, () => _stopping, logger);
        _thread = new Thread(Run, 256 * 1024) { IsBackground = true, Name = "raft-" + options.SelfId };
        Status = StatusNow();
    }

    /// <summary>As of the loop's last turn.</summary>
    public RaftStatus Status { get; private set; }

    /// <summary>The time since the loop's last turn. A long time means that the process was paused, and that its state is stale.</summary>
    public TimeSpan SinceLastTurn => _time.GetElapsedTime(Volatile.Read(ref _lastTurn));

    /// <summary>The timestamp of the last message of a node that led the group; 0 before the first.</summary>
    public long LeaderHeardAt => Volatile.Read(ref _leaderHeardAt);

    /// <inheritdoc cref="RaftCore.IsConfirmedLeader"/>
    public bool IsConfirmedLeader => _isConfirmedLeader;

    /// <inheritdoc cref="RaftOutputs.BlockingFailure"/>
    public IOException? BlockingFailure => _outputs.BlockingFailure;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _parts.Store.Appended += OnLogMoved;
        _parts.Store.Flushed += OnLogMoved;
        await _parts.Transport.StartAsync(this, cancellationToken).ConfigureAwait(false);
        _thread.Start();
        _parts.Scrubber.Start();
    }

    /// <summary>Hands the lead to a peer, the one that has most when none is named. It may fail; watch <see cref="Status"/>.</summary>
    public void TransferLeadership(string? to) => Post((core, now) => core.TransferLeadership(to, now));

    /// <summary>Describes the group's replicas at the loop's next turn. The task never completes on a stopped node.</summary>
    public Task<IReadOnlyList<LogCopy>> CopiesAsync()
    {
        var told = new TaskCompletionSource<IReadOnlyList<LogCopy>>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post((core, _) => told.TrySetResult([.. core.Peers.Select(peer => CopyOf(peer, core))]));
        return told.Task;
    }

    /// <summary>Steps down because this node can't serve, and starts no election until <c>MayLeadAgain</c>.</summary>
    public void Resign(string reason) => Post((core, now) =>
    {
        if (core.Role == RaftRole.Leader) RaftLog.Resigns(_logger, _options.SelfId, reason);
        core.CanLead = false;
        core.Resign(reason, now);
    });

    /// <summary>Lets the node start elections again after <see cref="Resign"/>.</summary>
    public void MayLeadAgain() => Post(static (core, _) => core.CanLead = true);

    public async ValueTask DisposeAsync()
    {
        _stopping = true;
        _wakeup.Set();
        _parts.Store.Appended -= OnLogMoved;
        _parts.Store.Flushed -= OnLogMoved;
        if (_thread.IsAlive) await Task.Run(_thread.Join).ConfigureAwait(false);
        await _parts.Scrubber.DisposeAsync().ConfigureAwait(false);
        await _parts.States.FinishAsync().ConfigureAwait(false);
        await _parts.Transport.DisposeAsync().ConfigureAwait(false);
    }

    private LogCopy CopyOf(PeerStatus peer, RaftCore core)
    {
        var isAlive = peer.IsSelf || (peer.LastHeardMs >= 0 && core.RunningMs - peer.LastHeardMs <= 2 * _options.ElectionTimeoutMs.MaxMs);
        // Bytes in flight to a replica don't count as lag.
        var isNear = core.Commit - peer.Match <= StoreRaftLog.MaxRecordBytes;
        return new LogCopy(peer.Id, isAlive, isAlive && peer.Member == MemberState.Voter && isNear);
    }

    private static RaftOptions CoreOptions(RaftGroupOptions options) => new()
    {
        Group = options.Group,
        SelfId = options.SelfId,
        PeerIds = [.. options.Peers.Select(static peer => peer.Id)],
        ElectionTimeoutMinMs = options.ElectionTimeoutMs.MinMs,
        ElectionTimeoutMaxMs = options.ElectionTimeoutMs.MaxMs,
        HeartbeatMs = options.HeartbeatMs,
        PreferredLeaderId = options.PreferredLeaderId,
    };

    private long NowMs => (long)_time.GetElapsedTime(_started).TotalMilliseconds;

    private void OnLogMoved()
    {
        Volatile.Write(ref _logMoved, 1);
        _wakeup.Set();
    }

    void IPeerInbox.OnReceived(string peer, ReadOnlyMemory<byte> bytes)
    {
        RaftMessage message;
        try
        {
            message = RaftMessageCodec.Decode(bytes.Span);
        }
        catch (FormatException e)
        {
            RaftLog.MessageDropped(_logger, peer, e.Message);
            return;
        }

        if (peer == Status.LeaderId) Volatile.Write(ref _leaderHeardAt, _time.GetTimestamp());
        if (message.Header.From != peer || message.Header.To != _options.SelfId) return;
        // Only these two messages make a node a candidate. The last master needs no controllers to resume, as Apache's never steps down.
        if (_parts.Controllers is not null && message is PreVoteAnswer { Granted: true } or TimeoutNow && !_wasLastLeader)
            _ = StepWithControllersAsync(_parts.Controllers, message);
        else
            Post((core, now) => core.Step(message, now));
    }

    /// <summary>To the core, the message is late or lost. It tolerates both, and the nodes repeat the attempt.</summary>
    private async Task StepWithControllersAsync(ControllerMajority controllers, RaftMessage message)
    {
        if (await controllers.AnswersAsync().ConfigureAwait(false)) Post((core, now) => core.Step(message, now));
    }

    void IPeerInbox.OnRefused(string peer) => Post((core, now) => core.PeerDown(peer, now));

    private void Post(Action<RaftCore, long> step)
    {
        if (Volatile.Read(ref _inboxCount) >= MaxInbox) return;
        Interlocked.Increment(ref _inboxCount);
        _inbox.Enqueue(step);
        _wakeup.Set();
    }

    private void Run()
    {
        try
        {
            while (!_stopping)
            {
                Turn();
                _wakeup.Wait(TickMs, _time);
            }
        }
        catch (RaftStoppedException e)
        {
            Stop(e.Message);
        }
        catch (Exception e) when (!_stopping)
        {
            RaftLog.OutputFailed(_logger, _options.SelfId, e.Message, e);
            var reason = $"{e.GetType().Name}: {e.Message}";
            if (e is not (IOException or ObjectDisposedException)) _parts.Store.Invariants.Break(reason, e);
            Stop(reason);
        }
        catch (Exception)
        {
            // The store was closed under it while stopping.
        }
    }

    private void Stop(string reason)
    {
        _parts.Store.CloseAppends();
        RaftLog.Stopped(_logger, reason);
        Status = Status with { Role = RaftRole.Learner, LeaderId = null, Reason = reason };
        _owner.OnLeadershipLost();
        _owner.OnStopped(reason);
    }

    private void Turn()
    {
        // Tick first: after a long pause, a leader must count as unconfirmed before its state counts as fresh.
        if (_core.Role == RaftRole.Leader) Tick();
        _isConfirmedLeader = _core.IsConfirmedLeader;
        Volatile.Write(ref _lastTurn, _time.GetTimestamp());
        var now = NowMs;
        for (var i = 0; i < 256 && _inbox.TryDequeue(out var step); i++)
        {
            Interlocked.Decrement(ref _inboxCount);
            step(_core, now);
            _outputs.CarryOut(now);
        }

        if (!_inbox.IsEmpty) _wakeup.Set();
        if (Interlocked.Exchange(ref _logMoved, 0) != 0)
        {
            _core.LogChanged(now);
            _outputs.CarryOut(now);
        }

        Tick();
        if (_parts.Store.IsPoisoned && _core.CanLead)
        {
            _core.CanLead = false;
            _core.Resign("its log can't be synced", NowMs);
            _outputs.CarryOut(NowMs);
        }

        AskForRepair(now);
        TellTimeout();
        Publish();
    }

    /// <summary>The daily comparison needs peers with the whole log. One record can come from any peer that has it.</summary>
    private void AskForRepair(long nowMs)
    {
        if (_parts.Store.Repair.AwaitedAt is not { } at || (at == _repair.At && nowMs - _repair.AskedMs < RepairRetryMs)) return;
        _repair = (at, nowMs);
        _parts.Scrubber.Report(at);
    }

    private void Tick()
    {
        var now = NowMs;
        if (now - _lastTickMs < TickMs) return;
        _lastTickMs = now;
        _core.Tick(now);
        _outputs.CarryOut(now);
    }

    private void TellTimeout()
    {
        if (_core.ElectionTimeoutMs > _timeoutMs) RaftLog.TimeoutRaised(_logger, _options.SelfId, _core.ElectionTimeoutMs);
        _timeoutMs = _core.ElectionTimeoutMs;
    }

    private void Publish()
    {
        _isConfirmedLeader = _core.IsConfirmedLeader;
        var before = Status;
        if (
            before.Role == _core.Role
            && before.Term == _core.Term
            && before.LeaderId == _core.LeaderId
            && before.Member == _core.State.Member
            && (before.LeaderId is not null || before.Reason == Reason)
        )
        {
            TellWhyLeaderless();
            return;
        }

        Status = StatusNow();
        if (Status.LeaderId is { } leader) _wasLastLeader = leader == _options.SelfId;
        if (Status.LeaderId is not null || before.LeaderId is not null) _leaderlessSinceMs = NowMs;
        if (before with { Reason = "", Commit = 0 } != Status with { Reason = "", Commit = 0 })
            RaftLog.Role(_logger, _options.SelfId, Status.Role, Status.Term, Status.LeaderId ?? "none");
        TellWhyLeaderless();
    }

    /// <summary>Logs each lasting reason once. A running election is not logged.</summary>
    private void TellWhyLeaderless()
    {
        if (Status.LeaderId is not null)
            _loggedReason = "";
        else if (Status.Reason != _loggedReason && NowMs - _leaderlessSinceMs >= LeaderlessMs)
            RaftLog.NoLeader(_logger, _loggedReason = Status.Reason);
    }

    private string Reason => _core.LeaderId is null && _parts.Controllers?.Problem is { } problem ? problem : _core.Reason;

    private RaftStatus StatusNow() => new(_core.Role, _core.Term, _core.LeaderId, _core.Commit, _core.State.Member, Reason);
}
