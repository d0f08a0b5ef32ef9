using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.Extensions.Logging;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Follows the messages of one context from Publish to their commit, so that none is lost or stored without its data in silence. The change
/// tracker decides what is saved, and the application can clear it without any event. So each step first asks it for the rows' states.
/// </summary>
internal sealed class PublishedRows
{
    /// <summary>Each save can make an interceptor publish again, so a commit may need several.</summary>
    public const int MostSavesPerCommit = 10;

    private static readonly ConditionalWeakTable<DbContext, PublishedRows> All = [];

    private readonly DbContext _db;
    private readonly ChangeTracker _tracker;
    private readonly ILogger _logger;
    private readonly List<PublishedRow> _rows = [];
    private readonly FailedWork _failed;

    // Whether a statement has been matched with the unsaved rows since the last save.
    private bool _hasSeenStatement;

    // The last transaction that the rows have seen, until it commits.
    private object? _transaction;

    // A message that is gone, although the current transaction may still commit what it announces.
    private OutboxRow? _dropped;

    private PublishedRows(DbContext db, ILogger logger) => (_db, _tracker, _logger, _failed) = (db, db.ChangeTracker, logger, new(db));

    private string Context => _db.GetType().Name;

    /// <summary>Null: the context hasn't published since it was created or taken from its pool.</summary>
    public static PublishedRows? Of(DbContext? db) => db is not null && All.TryGetValue(db, out var rows) ? rows : null;

    public static PublishedRows Begin(DbContext db, ILogger logger) => All.GetValue(db, db => new(db, logger));

    /// <summary>Adds a message to the context, unless it repeats one of a failed attempt.</summary>
    /// <returns>The id of the message that the context will save.</returns>
    /// <exception cref="InvalidOperationException">The context still tracks what a failed transaction has saved.</exception>
    public string Add(OutboxTarget? target, OutboxRow row)
    {
        UncommittedSaves.ThrowIfLost(_db);
        var transaction = UncommittedSaves.TransactionOf(_db);
        Enter(transaction);
        var published = _failed.TakeRowFor(row);
        if (published is null)
        {
            Distrust(_failed.EarlierRowsLike(row));
            published = new(target, row) { IsNewerThanFailure = _failed.HasUnrepeatedRows, AnnouncesWrite = FollowsWrite(transaction) };
            AddedColumns.Fill(_db.Add(row));
            _rows.Add(published);
        }

        (published.Transaction, published.Savepoints, published.Doubt) = (transaction, UncommittedSaves.SavepointsOf(_db), Doubt.None);
        return published.Row.MessageId;
    }

    /// <summary>Notes the current transaction. EF reports neither a disposal nor a commit outside of EF, so this finds them.</summary>
    public void Enter(object? transaction)
    {
        var ended = _transaction;
        _transaction = transaction;
        if (ended is null || ended.Equals(transaction)) return;
        _dropped = null;
        _rows.RemoveAll(row => !_db.IsAdded(row));
        var hasUndoneChanges = UncommittedSaves.HasWritten(_db, ended);
        if (hasUndoneChanges) Distrust(_rows.Where(static row => row.Transaction is null));
        var lost = _rows.FindAll(row => ended.Equals(row.Transaction));
        foreach (var row in lost) row.LoseTransaction(hasUndoneChanges);
        // The repeated code may begin before its transaction.
        if (lost.Count > 0) _failed.TransactionFailed(_rows);
        else _failed.TransactionFailedAfter(_rows);
    }

    /// <summary>A message may also precede the statement that it announces.</summary>
    public void Wrote(object transaction)
    {
        Enter(transaction);
        if (_hasSeenStatement || _rows is not [.., { SavedId: null } last] || !transaction.Equals(last.Transaction)) return;
        _hasSeenStatement = true;
        last.AnnouncesWrite |= !_db.ChangesBeside(_rows).Any();
    }

    /// <exception cref="InvalidOperationException">The save would store a message without its data.</exception>
    public void Saving()
    {
        Enter(UncommittedSaves.TransactionOf(_db));
        var unsaved = Unsaved();
        var failed = unsaved.FindAll(static row => row.Doubt == Doubt.FailedSave);
        // After a reload or a detachment, the message may announce a change that the application has given up.
        if (failed.Count > 0 && _failed.HasLostChange(_db.ChangesBeside(_rows))) Distrust(failed);
        if (unsaved.Count > 0) UncommittedSaves.ThrowIfLost(_db);
        if (unsaved.Find(static row => row.Doubt == Doubt.UndoneChanges) is not { Row: var orphan }) return;
        throw new InvalidOperationException(
            $"{Context} still tracks message {orphan.MessageId} for {orphan.Topic}, but EF didn't commit the changes of its transaction: "
            + "call ChangeTracker.Clear() to withdraw the message, or publish it again");
    }

    public void SaveFailed()
    {
        var unsaved = Unsaved();
        _failed.SaveFailed(unsaved, _db.ChangesBeside(_rows));
        foreach (var row in unsaved.Where(static row => row.Doubt == Doubt.None)) row.Doubt = Doubt.FailedSave;
    }

    public void Saved()
    {
        var transaction = UncommittedSaves.TransactionOf(_db);
        ForgetCleared();
        var saved = _rows.FindAll(row => row.SavedId is null && _db.HasId(row));
        WarnOfDoubts(saved);
        _failed.Forget();
        _hasSeenStatement = false;
        var savepoints = UncommittedSaves.SavepointsOf(_db);
        foreach (var row in saved)
        {
            row.SavedId = _db.IdOf(row);
            row.IsOlderThanSavepoint = row.Savepoints < savepoints;
            (row.Transaction, row.Savepoints, row.Doubt) = (transaction, savepoints, Doubt.None);
        }

        if (transaction is null) Committed();
        if (UncommittedSaves.IsForeign(_db, transaction)) saved.ForEach(static row => row.Target?.MayCommit(row.SavedId!.Value));
        if (transaction is not Transaction ambient) return;
        var ids = IdsOf(saved);
        ambient.TransactionCompleted += (_, end) =>
        {
            if (end.Transaction?.TransactionInformation.Status == TransactionStatus.Committed) Announce(ids);
        };
    }

    /// <summary>Returns whether the context must save before its transaction commits.</summary>
    /// <param name="saves">The number of saves that this commit has caused.</param>
    /// <exception cref="InvalidOperationException">A save would store more than the messages, or one that may be outdated.</exception>
    public bool MustSaveBeforeCommit(int saves)
    {
        // At the commit of a save's own transaction, the rows still count as added, but they have their ids.
        var unsaved = Unsaved().FindAll(row => !_db.HasId(row));
        if (unsaved.Count == 0) return false;
        if (saves < MostSavesPerCommit && _db.CanSaveAlone(unsaved))
        {
            if (unsaved.Find(static row => row.Transaction is null) is { Row: var earlier })
                Log.EarlierMessageCommitted(_logger, Context, earlier.MessageId, earlier.Topic);
            return true;
        }

        throw new InvalidOperationException(
            $"{Context} hasn't saved message {unsaved[0].Row.MessageId} for {unsaved[0].Row.Topic}, so the commit would lose it: call "
            + "SaveChanges before the commit, or ChangeTracker.Clear() to withdraw the message");
    }

    /// <summary>Returns the rows to save now, because a rollback to a new savepoint would undo them and keep what they announce.</summary>
    public List<PublishedRow> ToSaveBeforeSavepoint()
    {
        if (UncommittedSaves.IsSaving(_db) || !_rows.Exists(static row => row is { AnnouncesWrite: true, SavedId: null })) return [];
        var unsaved = Unsaved();
        return _db.CanSaveAlone(unsaved) ? unsaved : [];
    }

    /// <summary>Each later save would look at these rows again, which is slow in a loop with a savepoint for each item.</summary>
    public void StopTracking(List<PublishedRow> saved)
    {
        foreach (var row in saved.Where(static row => row.SavedId is not null)) _db.Detach(row);
    }

    public void Committed()
    {
        ForgetCleared();
        if (_dropped is not null) Log.MessageDropped(_logger, Context, _dropped.MessageId, _dropped.Topic);
        _dropped = null;
        Announce(IdsOf(_rows));
        _rows.RemoveAll(static row => row.SavedId is not null);
        foreach (var row in _rows) row.Transaction = null;
        _transaction = null;
    }

    public void RolledBack(object transaction)
    {
        var undone = _rows.FindAll(row => transaction.Equals(row.Transaction));
        Undo(undone, UncommittedSaves.HasWritten(_db, transaction));
        Distrust(undone.Where(static row => row.Doubt == Doubt.FailedSave));
        if (undone.Count > 0) _failed.TransactionFailed(Unsaved());
    }

    /// <summary>EF doesn't tell the savepoint's name, so this takes the last one, and doubts the messages after the others.</summary>
    public void RolledBackToSavepoint()
    {
        // A failed save undoes only its own statements.
        if (UncommittedSaves.IsAtSavepointOfSave(_db)) return;
        var last = UncommittedSaves.SavepointsOf(_db);
        var inside = _rows.FindAll(row => row.Savepoints > 0 && row.Transaction?.Equals(_transaction) == true);
        Distrust(inside.Where(row => row.Savepoints < last));
        var undone = inside.FindAll(row => row.Savepoints >= last);
        _dropped ??= undone.Find(static row => row.AnnouncesWrite && row.IsOlderThanSavepoint)?.Row;
        Undo(undone, hasUndoneChanges: true);
    }

    /// <summary>The messages after a released savepoint now depend on the one before it.</summary>
    public void ReleasedSavepoint()
    {
        var left = UncommittedSaves.SavepointsOf(_db);
        foreach (var row in _rows) row.Savepoints = Math.Min(row.Savepoints, left);
    }

    /// <summary>Called when the context is disposed or returns to its pool. Only its change tracker can still be used.</summary>
    public void End()
    {
        All.Remove(_db);
        // After a failed save, the application has got an exception.
        var unsaved = _rows.Where(static row => row is { SavedId: null, Doubt: not Doubt.FailedSave })
            .Select(static row => row.Row).ToList();
        if (unsaved.Count == 0) return;
        _tracker.AutoDetectChangesEnabled = false;
        var tracked = _tracker.Entries<OutboxRow>().Where(static entry => entry.State == EntityState.Added);
        if (unsaved.Intersect(tracked.Select(static entry => entry.Entity)).ToList() is [var first, ..] lost)
            Log.MessagesNotSaved(_logger, Context, lost.Count, first.MessageId, first.Topic);
    }

    private static List<(PublishedRow Message, long Id)> IdsOf(List<PublishedRow> rows) =>
        [.. rows.Where(static row => row.SavedId is not null).Select(static row => (row, row.SavedId!.Value))];

    private static void Announce(List<(PublishedRow Message, long Id)> committed)
    {
        foreach (var same in committed.GroupBy(static one => one.Message.Target))
            same.Key?.Committed([.. same.Select(static one => (one.Id, one.Message.Row))]);
    }

    private static void Distrust(IEnumerable<PublishedRow> rows)
    {
        foreach (var row in rows) row.Distrust();
    }

    /// <summary>A rollback withdraws its messages, unless a later save could store them with other unsaved changes.</summary>
    private void Undo(List<PublishedRow> undone, bool hasUndoneChanges)
    {
        if (undone.Count == 0) return;
        var kept = undone.FindAll(_db.IsAdded);
        var withdrawn = _db.ChangesBeside(_rows).Any() ? [] : kept.FindAll(static row => row.SavedId is null);
        foreach (var row in withdrawn) _db.Detach(row);
        foreach (var row in kept) row.LoseTransaction(hasUndoneChanges);
        var gone = undone.Where(row => !_db.IsAdded(row)).ToHashSet();
        _rows.RemoveAll(gone.Contains);
        _failed.RolledBack(undone, gone);
    }

    private void WarnOfDoubts(List<PublishedRow> saved)
    {
        // A save that is only tried again stores the same changes and messages.
        var hasNewMessage = saved.Exists(static row => row.IsNewerThanFailure);
        var outdated = saved.Find(row => row.Doubt == Doubt.EndedTransaction || (row.Doubt == Doubt.FailedSave && hasNewMessage));
        if (outdated is not null) Log.OutdatedMessageSaved(_logger, Context, outdated.Row.MessageId, outdated.Row.Topic);
    }

    private void ForgetCleared()
    {
        var cleared = _rows.Where(row => row.SavedId is null && _db.IsDetached(row)).ToHashSet();
        _dropped ??= cleared.FirstOrDefault(row => row.AnnouncesWrite && row.Transaction?.Equals(_transaction) == true)?.Row;
        _rows.RemoveAll(cleared.Contains);
    }

    /// <summary>It asks the change tracker only for the first message after a save, because that looks at each entity.</summary>
    private bool FollowsWrite(object? transaction)
    {
        if (transaction is null || !UncommittedSaves.HasWritten(_db, transaction)) return false;
        var followsMessage = _rows is [.., var last] && _db.IsAdded(last);
        return !followsMessage && !_tracker.HasChanges();
    }

    private List<PublishedRow> Unsaved() => _rows.FindAll(row => row.SavedId is null && _db.IsAdded(row));
}
