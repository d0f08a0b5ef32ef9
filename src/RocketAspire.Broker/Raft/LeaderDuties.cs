using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Settings;
using RocketAspire.Store;

namespace RocketAspire.Broker.Raft;

/// <summary>
/// What a node does only while it is leader: it registers as the master, opens the group's address and grants queue locks.
/// </summary>
internal sealed class LeaderDuties : IGroupRole, IAsyncDisposable
{
    private readonly RaftReplication _raft;
    private readonly RaftGroupOptions _options;
    private readonly string _ownAddress;
    private readonly LeaderAddress? _shared;
    private readonly MessageStore _store;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();

    // On the clock of GetTimestamp: from then on locks are granted to every client.
    private long _locksFrom;

    /// <param name="raft">This node's part in its group, not started yet.</param>
    /// <param name="shared">The address that only the group's leader listens on; null when the group has none.</param>
    public LeaderDuties(
        RaftReplication raft, RaftGroupOptions options, string ownAddress, LeaderAddress? shared, MessageStore store, TimeProvider time)
    {
        _raft = raft;
        _options = options;
        _ownAddress = ownAddress;
        _shared = shared;
        _store = store;
        _time = time;
        raft.Serving += OnServing;
        raft.Ending += OnEnding;
        raft.RoleChanged += OnRoleChanged;
        if (shared is not null) shared.OpenedLate += () => RegistrantChanged?.Invoke();
    }

    public event Action? LeadBegan;

    public event Action? LeadEnded;

    public event Action? RegistrantChanged;

    public QueueLockGrants LockGrants =>
        !_raft.LeadsNow ? QueueLockGrants.None
        : _time.GetTimestamp() < Volatile.Read(ref _locksFrom) ? QueueLockGrants.ToHolders
        : QueueLockGrants.ToAll;

    public Registrant Registrant
    {
        get
        {
            var term = _raft.Status.Term;
            if (_raft.ServingTerm is not (> 0 and var serving)) return new Registrant(_options.Self.FollowerBrokerId, _ownAddress, term);
            return _shared is { IsOpen: true }
                ? new Registrant(0, _options.LeaderAddress!.ToString(), serving, IsShared: true)
                : new Registrant(0, _ownAddress, serving);
        }
    }

    /// <summary>Hands the lead over, so that clients need not wait for an election.</summary>
    public async ValueTask DisposeAsync() => await _raft.HandOverAsync().ConfigureAwait(false);

    private void OnServing(int term, long termStart)
    {
        var grace = MayHoldLocks(termStart) ? (long)(_options.QueueLockGrace.TotalSeconds * _time.TimestampFrequency) : 0;
        Volatile.Write(ref _locksFrom, _time.GetTimestamp() + grace);
        _shared?.Open(term);
    }

    private void OnEnding(int term) => _shared?.Close(term);

    /// <summary>
    /// Whether clients may hold locks that the last leader granted: not when there was none, or it wrote nothing for longer than a lock
    /// lasts.
    /// </summary>
    private bool MayHoldLocks(long termStart)
    {
        if (termStart == 0) return false;
        var last = _store.StoreTimeBefore(termStart);
        // The record before is damaged, and its time unknown.
        if (last == 0) return true;
        var ageMs = _time.GetUtcNow().ToUnixTimeMilliseconds() - last;
        return ageMs <= _options.QueueLockGrace.TotalMilliseconds;
    }

    private void OnRoleChanged()
    {
        // Two quick changes may be reported by two threads, so each reports the current role and not its own change.
        lock (_gate) (_raft.Role == ReplicationRole.Leader ? LeadBegan : LeadEnded)?.Invoke();
        RegistrantChanged?.Invoke();
    }
}
