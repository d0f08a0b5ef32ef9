using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Tables;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Loads the ledger when this node begins to accept writes, and drops it when the node stops doing so.</summary>
internal sealed class PopReadiness(
    PopLedger ledger, PopRetryTopics retryTopics, MessageStore store, IReplicatedWrites writes, IGroupRole? role)
{
    private readonly Lock _gate = new();

    // Guarded by _gate: whether the ledger was loaded in the current term, and how far dispatching must come before it can be loaded.
    private bool _loaded;
    private long? _readableAt;

    /// <summary>Whether the ledger may have to be loaded or dropped. Without elections, only a master loads it, and only once.</summary>
    public bool MayChange => role is not null || (!writes.NeverAcceptsWrites && !Volatile.Read(ref _loaded));

    public void Start()
    {
        if (role is not null) role.LeadEnded += OnLeadEnded;
    }

    /// <summary>Null when messages may be handed out here, else why not.</summary>
    public Refusal? WhyNotReady()
    {
        lock (_gate)
        {
            if (!writes.AcceptsWrites(out var reason))
            {
                if (_loaded) ledger.Clear();
                _loaded = false;
                _readableAt = null;
                return new(ResponseCode.ServiceNotAvailable, "service not available now: " + reason);
            }

            if (_loaded) return null;
            _readableAt ??= store.ConfirmOffset;
            store.CatchUp();
            if (store.DispatchedOffset < _readableAt)
                return new(ResponseCode.SystemBusy, "the check points of popped messages are not read yet, try again");
            retryTopics.RestoreMissing(store);
            ledger.Load();
            _loaded = true;
            return null;
        }
    }

    /// <summary>
    /// Loads the ledger before a request sets or removes offsets, because only a loaded ledger notices a reset. Returns false when the
    /// check points can't be read yet.
    /// </summary>
    public bool Load() => Volatile.Read(ref _loaded) || WhyNotReady() is not { Code: ResponseCode.SystemBusy };

    /// <inheritdoc cref="PopLedger.CommitOffsets"/>
    public void CommitOffsets()
    {
        lock (_gate)
        {
            if (_loaded) ledger.CommitOffsets();
        }
    }

    /// <summary>Call it after the last message was revived.</summary>
    public void Stop()
    {
        if (role is not null) role.LeadEnded -= OnLeadEnded;
        CommitOffsets();
    }

    private void OnLeadEnded()
    {
        // This node is leader again already. A reload now would miss acknowledgements that are not committed yet.
        if (writes.AcceptsWrites(out _)) return;
        lock (_gate) (_loaded, _readableAt) = (false, null);
    }
}
