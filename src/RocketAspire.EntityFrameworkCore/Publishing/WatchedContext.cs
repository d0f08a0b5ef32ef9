using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Follows the saves, transactions and savepoints of a context until it is disposed or returns to its pool.</summary>
internal sealed class WatchedContext(DbContext db)
{
    /// <summary>Each save can make an interceptor publish again, so a commit may need several.</summary>
    public const int MostSavesPerCommit = 10;

    private static readonly ConditionalWeakTable<DbContext, StrongBox<WatchedContext?>> All = [];

    private readonly int _lease = db.ContextId.Lease;
    private readonly TrackedChanges _changes = new(db);
    private readonly StaleEntities _stale = new(db);

    // The transactions that the context has left. That of a TransactionScope stays open while an inner scope runs.
    private readonly List<WatchedTransaction> _left = [];
    private WatchedTransaction? _transaction;
    private UnsavedRows? _rows;
    private long _step = 1;
    private (long Step, bool IsAccepted) _lastSave;

    // A transaction is still the current one for the interceptors of its commit or rollback.
    private object? _endedId;

    // During a save, the number of the application's own savepoints.
    private int? _savepointsBeforeSave;

    // Positive while the interceptors and event handlers run that follow an accepted save of entities. Their own saves count too.
    private int _endingSaves;

    public bool HasInterceptor { get; } = OutboxExtension.Of(db) is not null;

    public long Step => _step;

    private bool IsAfterSave => _endingSaves > 0;

    public static WatchedContext? Find(DbContext? db) =>
        db is not null && All.TryGetValue(db, out var box) && box.Value?._lease == db.ContextId.Lease ? box.Value : null;

    public static WatchedContext Of(DbContext db) => Find(db) ?? (All.GetOrCreateValue(db).Value = new(db));

    public static object? TransactionIdOf(DbContext db) =>
        (object?)db.Database.CurrentTransaction?.TransactionId ?? db.Database.GetEnlistedTransaction() ?? Transaction.Current;

    /// <exception cref="InvalidOperationException">The context still tracks what a failed transaction has saved.</exception>
    public string Publish(OutboxTarget? target, OutboxRow row)
    {
        var transaction = Current();
        _rows ??= BeginPublishing(target, transaction);
        if (_stale.ExistIn(transaction)) throw StaleEntities.Refusal(db, "this message");
        var followsWrite = IsAfterSave || FollowsWrite(transaction);
        _step++;
        var id = _rows.Add(target, row, transaction, followsWrite);
        transaction?.HasMessages = true;
        return id;
    }

    /// <summary>Returns the current transaction. EF doesn't report the end of one that it doesn't own, so this finds it.</summary>
    public WatchedTransaction? Current() => Enter(TransactionIdOf(db));

    public WatchedTransaction? Enter(object? id)
    {
        if (Equals(id, _endedId)) id = null;
        if (Equals(id, _transaction?.Id) && _left.Count == 0) return _transaction;
        if (!Equals(id, _transaction?.Id)) SwitchTo(id);
        foreach (var ended in _left.FindAll(static one => !one.IsOpenScope))
        {
            _left.Remove(ended);
            if (!ended.IsCommitted) _rows?.Undo(ended, ended.FirstStep, isRollback: false);
        }

        return _transaction;
    }

    /// <param name="isAsync">False: the result is complete.</param>
    /// <exception cref="InvalidOperationException">The save would part a message from its data, or hide it from the relay.</exception>
    public async Task SavingAsync(bool isAsync, CancellationToken token)
    {
        var transaction = Current();
        RefuseLostTransaction();
        // A retry would report success, although it stores neither that save nor its messages.
        var mayRetryLostSave = transaction is not null && _rows is { HasLostSave: true } && _stale.ExistIn(transaction);
        if (mayRetryLostSave) throw StaleEntities.Refusal(db, "this transaction");
        _rows?.Saving(transaction);
        foreach (var target in _rows?.Targets.Where(static one => one is { UsesTables: true, Settings.DisableRelay: false }) ?? [])
            await target.Database.DemandAsync(db, isAsync, token).ConfigureAwait(false);
        _savepointsBeforeSave = transaction?.Savepoints.Count;
    }

    public void Saving() => SavingAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();

    public void Saved(int entities)
    {
        EndSave();
        var transaction = Current();
        _step++;
        var messages = _rows?.Saved(transaction, _step) ?? 0;
        var isAccepted = entities > 0 && _changes.AreAccepted();
        if (entities > messages) _lastSave = (_step, isAccepted);
        var hasData = isAccepted && entities > messages;
        if (hasData && !IsAfterSave) db.SavedChanges += OnSaveEnded;
        if (hasData || IsAfterSave) _endingSaves++;
        if (!hasData || transaction is not { IsForeign: false }) return;
        transaction.LastSaveStep = _step;
        _stale.Saved(transaction, _changes.AnyEntity());
    }

    /// <param name="isConflict">EF still undoes such a save, and then reports its end only by an event.</param>
    public void SaveFailed(bool isConflict)
    {
        _rows?.SaveFailed();
        _endingSaves = 0;
        db.SavedChanges -= OnSaveEnded;
        if (isConflict) db.SaveChangesFailed += OnConflictEnded;
        else EndSave();
    }

    /// <summary>A rollback to the new savepoint would undo messages that a later save stores, and keep their data.</summary>
    public IEnumerable<DbContext> SavesBeforeSavepoint() =>
        Current() is { } open && _savepointsBeforeSave is null && _rows?.MustSaveBeforeSavepoint(open) == true ? [db] : [];

    /// <summary>Returns the context once for each save that the commit needs.</summary>
    public IEnumerable<DbContext> SavesBeforeCommit() =>
        _rows is not null && Current() is { } open ? _rows.SavesBeforeCommit(open) : [];

    /// <summary>Wakes a relay before the commit ends. Not on SQLite, where the transaction locks the lease's table too.</summary>
    public void AnnounceCommit()
    {
        if (_rows is null || Providers.IsSqlite(db)) return;
        if (_transaction is not null && _transaction.Saved.TryPeek(out var last)) last.Message.Target?.Signal.AnnounceCommit();
        else _rows.Targets.FirstOrDefault()?.Signal.AnnounceCommit();
    }

    public IEnumerable<DbContext> SavesBeforeCommitInMemory() => _rows?.SavesBeforeCommitInMemory() ?? [];

    public void ForgetRolledBack() => _rows?.ForgetRolledBack();

    public void CreatedSavepoint()
    {
        if (Current() is not { } transaction) return;
        _step++;
        transaction.Savepoints.Add(_step);
        if (_savepointsBeforeSave is null) _rows?.CreatedSavepoint(transaction);
    }

    public void ReleasedSavepoint()
    {
        if (_transaction?.Savepoints is [_, ..] savepoints) savepoints.RemoveAt(savepoints.Count - 1);
    }

    public void RolledBackToSavepoint()
    {
        // A failed save undoes only its own statements.
        if (Current() is not { } transaction || transaction.Savepoints.Count > _savepointsBeforeSave) return;
        var last = transaction.Savepoints.LastOrDefault(transaction.FirstStep);
        LostSavesAfter(last);
        _rows?.Undo(transaction, last, isRollback: true);
    }

    public void LostSavesAfter(long savepointStep)
    {
        if (_transaction?.LastSaveStep > savepointStep) _stale.RolledBackToSavepoint();
    }

    public void TransactionEnded(object id, bool isCommitted)
    {
        if (Enter(id) is not { } transaction) return;
        (_transaction, _endedId) = (null, id);
        if (isCommitted) transaction.Commit();
        else _rows?.RolledBack(transaction);
        // In a context without the interceptor, the application's interceptors run after the last check.
        if (_rows?.FindUnsavedIn(id) is { } late) throw Breach.DuringCommit.For(db, late);
    }

    /// <summary>Returns a message that this transaction lacks; null: none, or the transaction has ended.</summary>
    public PublishedRow? FindMissingIn(object id) =>
        _transaction is { } open && open.Id.Equals(id) ? _rows?.FindUnsavedIn(id) ?? open.Dropped : null;

    /// <summary>Judges the messages now, because the application may change entities before the next event.</summary>
    public void TransactionDisposed(object id, bool isRollback)
    {
        if (_transaction is not { HasMessages: true } transaction || !transaction.Id.Equals(id)) return;
        // A disposal must not throw. The next event finds that the transaction has ended.
        if (!_changes.CanAnswer()) return;
        (_transaction, _endedId) = (null, id);
        _rows!.Undo(transaction, transaction.FirstStep, isRollback);
    }

    public void End()
    {
        All.GetOrCreateValue(db).Value = null;
        _rows?.End();
    }

    /// <summary>
    /// After a deadlock, SQL Server's driver runs the commands of the dead transaction without one. EF's savepoint would fail, but EF
    /// creates none with MultipleActiveResultSets.
    /// </summary>
    private void RefuseLostTransaction()
    {
        if (db.Database.CurrentTransaction is not IInfrastructure<DbTransaction> { Instance.Connection: null }) return;
        throw new InvalidOperationException(
            $"the transaction of {db.GetType().Name} has ended, for example by a deadlock, so this save would part messages from their "
            + "data: dispose the transaction, call ChangeTracker.Clear(), and repeat all of its work");
    }

    private void SwitchTo(object? id)
    {
        if (_transaction is not null) _left.Add(_transaction);
        _step++;
        _savepointsBeforeSave = null;
        _transaction = id is null ? null : _left.Find(one => one.Id.Equals(id)) ?? Begin(id);
        if (_transaction is null) return;
        _left.Remove(_transaction);
        _rows?.Entered();
    }

    private WatchedTransaction Begin(object id)
    {
        var begun = new WatchedTransaction(id, _step) { IsOpenScope = id is Transaction };
        (id as Transaction)?.TransactionCompleted += (_, end) =>
        {
            if (end.Transaction?.TransactionInformation.Status == TransactionStatus.Committed) begun.Commit();
            begun.IsOpenScope = false;
        };
        return begun;
    }

    /// <summary>It asks the change tracker only for the first message after a save, because that looks at each entity.</summary>
    private bool FollowsWrite(WatchedTransaction? transaction) => transaction is null
        ? _lastSave.Step == _step && !(_lastSave.IsAccepted && _changes.HasOthers())
        : _rows!.IsEmpty && !_changes.HasOthers();

    private UnsavedRows BeginPublishing(OutboxTarget? target, WatchedTransaction? transaction)
    {
        ContextEvents.Listen();
        OutboxExtension.WatchEnd(db, this);
        // Nothing has reported the earlier saves of such a context.
        if (!HasInterceptor && _changes.AnyEntity() is not null) transaction?.LastSaveStep = _step;
        return new(db, _changes, target?.Logger ?? RunningOutboxes.LoggerFor(db));
    }

    private void OnSaveEnded(object? sender, EventArgs end)
    {
        _endingSaves = Math.Max(0, _endingSaves - 1);
        if (IsAfterSave) return;
        db.SavedChanges -= OnSaveEnded;
        // A test's in-memory provider hides the application's transaction.
        if (_transaction is null && !Providers.IsInMemory(db)) _rows?.CheckCommittedSave();
    }

    private void OnConflictEnded(object? sender, EventArgs end)
    {
        db.SaveChangesFailed -= OnConflictEnded;
        EndSave();
    }

    /// <summary>SQL Server releases no savepoint, so EF reports no end of the one that a save creates.</summary>
    private void EndSave()
    {
        while (_transaction?.Savepoints.Count > _savepointsBeforeSave) ReleasedSavepoint();
        _savepointsBeforeSave = null;
    }
}
