using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Raft;
using RocketAspire.Store;

namespace RocketAspire.Broker.Raft;

/// <summary>
/// A node's part in a DLedger group: it leads or follows as its group decides, and a leader's writers wait for a majority.
/// </summary>
internal sealed class RaftReplication : IReplication, IReplicatedWrites, IRaftOwner
{
    private static readonly TimeSpan HandOverLimit = TimeSpan.FromSeconds(1);

    // A disk that was full is tried again after so long.
    private static readonly TimeSpan LeadAgainAfter = TimeSpan.FromSeconds(10);

    private readonly RaftGroupOptions _options;
    private readonly RaftNode _node;
    private readonly CommitWaiters _waiters;
    private readonly IRaftTables _tables;
    private readonly ServedTerm _served;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ITimer _leadAgain;
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<string> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guarded by _gate: the term that this node leads (0: none), and where it may begin to serve.
    private int _term;
    private long _markerStart;
    private long _markerEnd;
    private bool _appliedAsked;
    private long _electedAt;

    // Guarded by _gate: the timestamps at which this node last began and ceased to serve, and the gap before it began.
    private long _servingSince;
    private long _servedUntil;
    private TimeSpan? _gap;

    public RaftReplication(
        RaftGroupOptions options,
        RaftState state,
        RaftNodeParts parts,
        ServedTerm served,
        TimeSpan commitTimeout,
        TimeProvider time,
        ILogger logger
    )
    {
        _options = options;
        _tables = parts.Tables;
        _served = served;
        _time = time;
        _logger = logger;
        _waiters = new CommitWaiters(commitTimeout, time);
        _node = new RaftNode(options, state, parts, this, time, logger);
        _leadAgain = time.CreateTimer(_ => _node.MayLeadAgain(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Raised with the term and where it begins before this node serves as its leader: opens what only a leader has.
    /// </summary>
    public event Action<int, long>? Serving;

    /// <summary>Raised at once with the term when its lead is lost: closes what only a leader has.</summary>
    public event Action<int>? Ending;

    /// <summary><see cref="Role"/> changed, and with it whether writes are accepted.</summary>
    public event Action? RoleChanged;

    public IReplicatedWrites Writes => this;

    public ReplicationRole Role => _served.IsServing ? ReplicationRole.Leader : ReplicationRole.Follower;

    public bool CoversDisk => true;

    public IOException? BlockingFailure => _node.BlockingFailure;

    public RaftStatus Status => _node.Status;

    /// <summary>The term that it serves as leader; 0 when it doesn't.</summary>
    public int ServingTerm => _served.Value;

    /// <summary>Completes, with the reason, when this node had to leave its group.</summary>
    public Task<string> Failed => _failed.Task;

    /// <summary>Whether this node is leader and its state is fresh. A paused process learns only later that it was replaced.</summary>
    public bool LeadsNow =>
        _served.IsServing && _node.SinceLastTurn.TotalMilliseconds < _options.ElectionTimeoutMs.MinMs / 2.0 && _node.IsConfirmedLeader;

    /// <summary>Null unless this node serves as the leader.</summary>
    public Takeover? Takeover
    {
        get
        {
            lock (_gate) return _served.IsServing ? new(_term, _time.GetElapsedTime(_servingSince), _gap) : null;
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => _node.StartAsync(cancellationToken);

    public bool AcceptsWrites(out string reason)
    {
        reason = "";
        if (_served.IsServing) return true;
        var status = _node.Status;
        reason = status.Role == RaftRole.Leader ? "this broker was just elected and is not ready yet"
            : status.LeaderId is { } leader ? $"this broker follows {leader}"
            : status.Reason.Length > 0 ? "its group has no leader: " + status.Reason
            : "its group has no leader";
        return false;
    }

    public ValueTask<ReplicationAck> WaitReplicatedAsync(AppendResult appended, CancellationToken cancellationToken, bool onlyAnswers) =>
        _waiters.WaitAsync(appended, cancellationToken, onlyAnswers);

    public void OnAppendFailed(AppendStatus status)
    {
        if (status is not (AppendStatus.DiskFull or AppendStatus.WriteFailed) || !_served.IsServing) return;
        _node.Resign($"its log can't be written: {status}");
        _leadAgain.Change(LeadAgainAfter, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Transfers leadership before a clean stop, so that clients need not wait for an election. Returns when done, or after a short
    /// timeout.
    /// </summary>
    public async Task HandOverAsync()
    {
        await _tables.FlushAsync().ConfigureAwait(false);
        if (_node.Status.Role != RaftRole.Leader) return;
        _node.TransferLeadership(null);
        var started = _time.GetTimestamp();
        while (_node.Status.Role == RaftRole.Leader && _time.GetElapsedTime(started) < HandOverLimit)
            await Task.Delay(5).ConfigureAwait(false);
    }

    /// <summary>Describes the group's replicas at the loop's next turn.</summary>
    public Task<IReadOnlyList<LogCopy>> CopiesAsync() => _node.CopiesAsync();

    /// <summary>Hands the lead to that peer, or to the one that has most; it may fail.</summary>
    public void TransferLeadership(string? to) => _node.TransferLeadership(to);

    public async ValueTask DisposeAsync()
    {
        await _leadAgain.DisposeAsync().ConfigureAwait(false);
        await _node.DisposeAsync().ConfigureAwait(false);
        End();
        _waiters.Dispose();
    }

    void IRaftOwner.OnElected(int term, long markerStart, long markerEnd)
    {
        lock (_gate)
        {
            (_term, _markerStart, _markerEnd, _appliedAsked) = (term, markerStart, markerEnd, false);
            _electedAt = _time.GetTimestamp();
        }

        _waiters.Open(term);
    }

    void IRaftOwner.OnMarkerFailed() => _leadAgain.Change(LeadAgainAfter, Timeout.InfiniteTimeSpan);

    void IRaftOwner.OnCommitted(long offset)
    {
        _waiters.Committed(offset);
        if (_served.IsServing) return;
        int term;
        long start, end;
        lock (_gate)
        {
            if (_term == 0 || _appliedAsked || offset < _markerEnd) return;
            _appliedAsked = true;
            (term, start, end) = (_term, _markerStart, _markerEnd);
        }

        _ = Task.Run(() => ServeAsync(term, start, end));
    }

    void IRaftOwner.OnLeadershipLost()
    {
        if (End() is not { } waiting) return;
        RaftLog.LostLead(_logger, _options.SelfId, waiting);
        RoleChanged?.Invoke();
    }

    void IRaftOwner.OnStopped(string reason) => _failed.TrySetResult(reason);

    private async Task ServeAsync(int term, long start, long end)
    {
        try
        {
            await _tables.WaitAppliedAsync(end).ConfigureAwait(false);
            _tables.Lead(term);
            Serving?.Invoke(term, start);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or OperationCanceledException)
        {
            _node.Resign("its metadata can't be read: " + e.Message);
            _leadAgain.Change(LeadAgainAfter, Timeout.InfiniteTimeSpan);
            return;
        }

        lock (_gate)
        {
            if (_term != term) return;
            var ledAt = Math.Max(_node.LeaderHeardAt, _servedUntil);
            _servingSince = _time.GetTimestamp();
            _gap = ledAt == 0 ? null : _time.GetElapsedTime(ledAt, _servingSince);
            _served.Begin(term);
        }

        RaftLog.Serves(_logger, _options.SelfId, term, (long)_time.GetElapsedTime(_electedAt).TotalMilliseconds);
        RoleChanged?.Invoke();
    }

    /// <summary>How many sends waited; null when this node didn't lead.</summary>
    private int? End()
    {
        int term;
        lock (_gate)
        {
            if (_term == 0) return null;
            term = _term;
            _term = 0;
            if (_served.IsServing) _servedUntil = _time.GetTimestamp();
            _served.End();
        }

        Ending?.Invoke(term);
        _tables.Follow(term);
        return _waiters.Close();
    }
}
