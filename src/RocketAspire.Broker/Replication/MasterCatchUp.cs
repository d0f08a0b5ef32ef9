using System.IO.Hashing;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Tables;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>
/// Brings a master and its slaves to agree about the log: answers their handshakes, takes back what this master lost, and
/// begins its term once it may write. Handshakes, copying back and opening go one at a time.
/// </summary>
/// <remarks>
/// While it waits, the master deletes no topic. A master with an empty log also takes its slave's tables, and keeps the topics and groups
/// that only it has or that an administrator has set on it. The slave's entry replaces a group with default settings, and a system, retry
/// or dead letter topic, because the master creates those itself.
/// </remarks>
internal sealed class MasterCatchUp(
    ReplicationOptions options, MessageStore store, IReadOnlyList<IReplicatedTable> tables, ReplicationStateFile state, HaServer server,
    TimeProvider time, ILogger logger) : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();

    // Guards everything below but _opened, _reason and _wholeAt, which are read by every send or pull.
    private readonly SemaphoreSlim _turn = new(1, 1);
    private MasterGate _gate = new(GateState.Closed, 1, 1, TimeSpan.Zero);
    private long? _copiedFrom;
    private int _term;
    private long _loggedDamage = -1;
    private TablePieces? _tablesBack;
    private byte[]? _queueEndsBack;
    private long _progressLoggedAt;
    private (long SlaveId, string Reason) _lastRefusal;
    private volatile bool _opened;
    private volatile string _reason = "replication hasn't started";

    // The queues are current when they have followed the log up to here.
    private long _wholeAt;

    /// <summary>This master's term has begun: it takes writes.</summary>
    public bool IsOpen => _opened;

    /// <summary>Why it isn't open; empty when it is.</summary>
    public string Reason => _opened ? "" : _reason;

    private TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>A topic's deletion is on the disk before it is answered, so a power loss alone brings no deleted topic back.</summary>
    private bool HasLostLog => state.Current.LostLog || store.LostBytes > 0 || store.MaxPhysicalOffset == store.MinPhysicalOffset;

    /// <summary>Null unless this master has lost bytes of its log and its queues don't have them back yet.</summary>
    public string? WhyQueuesAreOutdated()
    {
        var wholeAt = Volatile.Read(ref _wholeAt);
        if (store.DispatchedOffset >= wholeAt) return null;
        if (wholeAt == long.MaxValue) return _reason;
        store.CatchUp();
        return store.DispatchedOffset >= wholeAt ? null : "this master's queues don't have all messages that a slave sent back yet";
    }

    /// <summary>Opens the master at once if it can't have lost data. Otherwise it records that it is waiting.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var turn = await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        var mustWait = await MustWaitAsync(cancellationToken).ConfigureAwait(false);
        var expected = options.SlavesExpected > 0 ? options.SlavesExpected : state.Current.KnownSlaves.Count;
        _gate = new(
            mustWait ? GateState.Closed : GateState.Open, expected, MasterGate.SlavesToHear(expected, options.AcksNeeded),
            forgetAfter: TimeSpan.FromSeconds(5));
        if (!mustWait)
        {
            await OpenAsync(0).ConfigureAwait(false);
            return;
        }
        if (HasLostLog) Volatile.Write(ref _wholeAt, long.MaxValue);
        await TryNoteWaitingAsync().ConfigureAwait(false);
        NoteReason();
    }

    /// <summary>Repeats what found no room on the disk. Returns whether there is nothing left to repeat, now or later.</summary>
    public async Task<bool> RetryAsync()
    {
        using var turn = await TakeTurnAsync(_stopping.Token).ConfigureAwait(false);
        if (_gate.State != GateState.Open) await TryNoteWaitingAsync().ConfigureAwait(false);
        await OpenIfReleasedAsync(0).ConfigureAwait(false);
        return _opened;
    }

    /// <summary>Answers the handshake of one of our slaves.</summary>
    public async Task<HandshakeAnswer> OnHandshakeAsync(HandshakeRequest request, CancellationToken cancellationToken)
    {
        using var turn = await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        if (Mismatch(request) is { } mismatch)
        {
            SayRefused(request.BrokerId, mismatch);
            return new(new ReplicationAction.Refuse(mismatch));
        }
        var own = new LogSummary(store.Terms.Entries, store.MinPhysicalOffset, store.MaxPhysicalOffset, 0);
        var decided = ReplicationDecision.Decide(own, _opened, request.Log, offset => Compare(offset, request));
        var told = _gate.OnSlave(request.BrokerId, request.Log, decided, Now);
        NoteReason();
        if (told is ReplicationAction.StreamFrom { Offset: var from } && _gate.State == GateState.Open)
        {
            // Before writers are let in, so that the first of them already waits for this slave.
            if (_opened) server.Acks.ExpectOnce(request.BrokerId, from);
            else server.Acks.Expect(request.BrokerId, from);
        }
        await OpenIfReleasedAsync(request.Log.LastTerm).ConfigureAwait(false);
        if (told is ReplicationAction.Refuse refuse) SayRefused(request.BrokerId, refuse.Reason);
        return told switch
        {
            ReplicationAction.StreamFrom when !_opened => new(new ReplicationAction.Wait(_reason)),
            ReplicationAction.StreamFrom stream => new(told, server.Tickets.Issue(request.BrokerId, stream.Offset), server.Port),
            ReplicationAction.CopyBackToMaster copy => new(told, WantsTables: copy.MasterStartsEmpty),
            _ => new(told, Floor: own.MinOffset),
        };
    }

    /// <summary>A slave that can't compare histories holds the log up to the offset, as this master does.</summary>
    public async Task OnPlainSlaveAsync(long slaveId, long reportedOffset)
    {
        using var turn = await TakeTurnAsync(_stopping.Token).ConfigureAwait(false);
        _gate.OnPlainSlave(slaveId, reportedOffset, Now);
        await OpenIfReleasedAsync(0).ConfigureAwait(false);
    }

    /// <summary>Bytes of the log come back from a slave. Answers where the next have to begin.</summary>
    /// <exception cref="InvalidOperationException">This slave isn't the one that is copied from.</exception>
    public async Task<long> OnCopyBackAsync(
        long slaveId,
        long offset,
        long total,
        ReadOnlyMemory<byte> bytes,
        CancellationToken cancellationToken
    )
    {
        using var turn = await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        RequireCopyingFrom(slaveId);
        await NoteWaitingAsync().ConfigureAwait(false);
        if (store.RawEndOffset != offset && store.MaxPhysicalOffset == store.MinPhysicalOffset)
            await store.ResetToAsync(offset).ConfigureAwait(false);
        if (store.RawEndOffset == offset)
        {
            _copiedFrom ??= offset;
            store.AppendRaw(offset, bytes.Span);
            _gate.OnProgress(slaveId, Now);
            LogProgress(slaveId, total);
        }
        return store.RawEndOffset;
    }

    /// <summary>A piece of the slave's tables, for a master that lost its own with its log. The last piece replaces them.</summary>
    /// <exception cref="InvalidOperationException">This slave isn't the one that is copied from.</exception>
    /// <exception cref="FormatException">The piece isn't the next one, or a table can't be read.</exception>
    public async Task OnTablesPieceBackAsync(
        long slaveId, long length, long from, ReadOnlyMemory<byte> piece, CancellationToken cancellationToken)
    {
        using var turn = await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        RequireCopyingFrom(slaveId);
        var pieces = _tablesBack = from == 0 || _tablesBack is null ? new(length) : _tablesBack;
        pieces.Add(from, piece.Span);
        _gate.OnProgress(slaveId, Now);
        if (!pieces.IsComplete) return;
        _tablesBack = null;
        ReplaceTables(slaveId, TableBundle.Decode(pieces.Join()));
    }

    /// <summary>
    /// Opens the master with the data that it has, as an administrator has allowed, unless a slave is copying the rest back.
    /// </summary>
    public async Task OpenUncleanlyAsync()
    {
        using var turn = await TakeTurnAsync(_stopping.Token).ConfigureAwait(false);
        if (_gate.State == GateState.Closed)
        {
            ReplicationLog.OpenedUncleanly(logger);
            _gate.OpenUncleanly();
            await OpenIfReleasedAsync(0).ConfigureAwait(false);
        }
    }

    /// <summary>Cancels waiting calls, and lets the running one finish.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _turn.WaitAsync().ConfigureAwait(false);
        _turn.Release();
    }

    public void Dispose()
    {
        _stopping.Dispose();
        _turn.Dispose();
    }

    private string? Mismatch(HandshakeRequest request) =>
        request.ClusterName != options.ClusterName ? $"it belongs to the cluster {request.ClusterName}, this is {options.ClusterName}"
        : request.BrokerName != options.BrokerName ? $"its brokerName is {request.BrokerName}, this is {options.BrokerName}"
        : request.BrokerId <= 0 ? $"its brokerId is {request.BrokerId}, a slave's is 1 or more"
        : request.LogFileSizeBytes != options.CommitLogFileSizeBytes
            ? $"its mappedFileSizeCommitLog is {request.LogFileSizeBytes}, this master's {options.CommitLogFileSizeBytes}: logs can't be "
                + $"equal"
        : null;

    /// <summary>Unknown also when the slave's checksum begins before this log: it is asked for one over what both hold.</summary>
    private Agreement Compare(long offset, HandshakeRequest request)
    {
        if (!request.Checksums.TryGetValue(offset, out var theirs) || theirs.From < store.MinPhysicalOffset) return Agreement.Unknown;
        if (LogWindow.Read(store, theirs.From, offset) is not { } own) return Agreement.Different;
        if (Crc32.HashToUInt32(own) == theirs.Crc) return Agreement.Same;
        if (request.Windows.GetValueOrDefault(offset) is not { } bytes || LogWindow.DamageAt(theirs.From, own, bytes) is not { } damage)
            return Agreement.Different;
        if (damage != _loggedDamage) ReplicationLog.CopiesDiffer(logger, request.BrokerId, _loggedDamage = damage);
        return Agreement.Same;
    }

    private async Task<bool> MustWaitAsync(CancellationToken cancellationToken)
    {
        var remembered = state.Current;
        var mayLack = remembered.AwaitingSlave || store.WasEmpty || store.OpenedAfterMachineStop || store.LostBytes > 0;
        if (!mayLack || options.SlavesExpected > 0 || remembered.KnownSlaves.Count > 0) return mayLack;
        return options.SlaveIsRegistered is { } ask && await ask(cancellationToken).ConfigureAwait(false);
    }

    private void ReplaceTables(long slaveId, IReadOnlyList<TableCopy> copies)
    {
        foreach (var copy in copies)
        {
            if (copy.Name == TableBundle.QueueEnds) _queueEndsBack = copy.Content.ToArray();
            else tables.FirstOrDefault(table => table.FileName == copy.Name)?.RestoreFromJson(copy.Content.Span);
        }

        // Large tables take seconds, which must not count as the slave's silence.
        _gate.OnProgress(slaveId, Now);
    }

    private void RequireCopyingFrom(long slaveId)
    {
        if (_gate.State != GateState.Copying || _gate.CopyingFrom != slaveId)
            throw new InvalidOperationException($"this master doesn't copy back from slave {slaveId} now");
    }

    /// <summary>The next start must wait too, although it may find a log that looks whole.</summary>
    private Task NoteWaitingAsync() =>
        state.UpdateAsync(current => current with { AwaitingSlave = true, LostLog = HasLostLog }, _stopping.Token);

    private async Task TryNoteWaitingAsync()
    {
        try
        {
            await NoteWaitingAsync().ConfigureAwait(false);
        }
        catch (StorageFullException)
        {
            // The broker must run to delete old files. It copies nothing back before this is written.
        }
    }

    private Task OpenIfReleasedAsync(int heardTerm) =>
        _gate.State == GateState.Open && !_opened ? OpenAsync(heardTerm) : Task.CompletedTask;

    /// <summary>Begins a term of its own and lets writers in.</summary>
    private async Task OpenAsync(int heardTerm)
    {
        if (_copiedFrom is not null)
            await store.WaitFlushedAsync(store.MaxPhysicalOffset, Timeout.InfiniteTimeSpan, _stopping.Token).ConfigureAwait(false);
        if (_wholeAt == long.MaxValue) Volatile.Write(ref _wholeAt, store.ConfirmOffset);
        // An attempt that found no room has written no record of its term, so the next one uses the same.
        if (_term == 0) _term = state.Current.LastTerm + 1;
        var term = _term = Math.Max(_term, Math.Max(store.Terms.Last, heardTerm) + 1);
        var obstacle = await options.PrepareWrites(_queueEndsBack).ConfigureAwait(false);
        if (obstacle is not null)
        {
            StayClosed(obstacle);
            return;
        }

        try
        {
            await state.UpdateAsync(now => now with { AwaitingSlave = false, LostLog = false, LastTerm = term }, _stopping.Token)
                .ConfigureAwait(false);
        }
        catch (StorageFullException e)
        {
            StayClosed($"the broker's disk is full, so term {term} can't begin: {e.Message}");
            return;
        }

        var marker = store.AppendTermMarker(term);
        if (!marker.IsOk)
        {
            var why = marker.Status == AppendStatus.DiskFull ? "the broker's disk is full" : marker.Status.ToString();
            StayClosed($"the record that opens term {term} can't be written: {why}");
            return;
        }
        if (_queueEndsBack is { } ends && !store.Retention.ContinueQueuesAt(ends))
        {
            StayClosed("the ends of the queues that a slave sent back can't be written");
            return;
        }
        _queueEndsBack = null;
        _opened = true;
        ReplicationLog.Opened(logger, marker.PhysicalOffset, term);
    }

    private void StayClosed(string reason)
    {
        if (reason != _reason) ReplicationLog.CannotOpen(logger, reason);
        _reason = reason;
    }

    private async ValueTask<SemaphoreTurn> TakeTurnAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (_stopping.IsCancellationRequested)
        {
            _turn.Release();
            throw new OperationCanceledException("this node stops");
        }
        return new(_turn);
    }

    private void NoteReason()
    {
        if (_gate.State != GateState.Open && _gate.Reason != _reason)
        {
            _reason = _gate.Reason;
            ReplicationLog.WaitingForSlave(logger, _reason);
        }
    }

    /// <summary>Logs a refusal once, although the slave asks again every second.</summary>
    private void SayRefused(long slaveId, string reason)
    {
        if (_lastRefusal != (slaveId, reason))
        {
            _lastRefusal = (slaveId, reason);
            ReplicationLog.SlaveRefused(logger, slaveId, reason);
        }
    }

    private void LogProgress(long slaveId, long total)
    {
        var now = time.GetTimestamp();
        if (store.RawEndOffset >= total || time.GetElapsedTime(_progressLoggedAt, now) >= TimeSpan.FromSeconds(1))
        {
            _progressLoggedAt = now;
            ReplicationLog.CopiedBack(logger, slaveId, store.RawEndOffset - _copiedFrom!.Value, total - _copiedFrom.Value);
        }
    }
}
