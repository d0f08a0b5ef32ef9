using System.Text;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Keeps the law of the outbox: a message is stored in the transaction in which it was published, or goes with its rollback, or the
/// save or commit throws. A message outside a transaction belongs to the next save.
/// </summary>
/// <remarks>
/// A right retry and a save that stores a message without its data can make the same calls. So the law also refuses some correct programs.
/// EF's events don't name savepoints: after a message was unsaved at one, each rollback to a savepoint fails the commit.
/// </remarks>
internal sealed class UnsavedRows(DbContext db, TrackedChanges changes, ILogger logger)
{
    // A row stays here after the application has cleared the change tracker, until its transaction ends.
    private readonly List<PublishedRow> _unsaved = [];

    // No save stores these rows. They stay in the change tracker only to show whether the application has cleared it.
    private readonly List<PublishedRow> _rolledBack = [];
    private readonly SavedRows _saved = new(changes);

    // The rows of failed work by their content. Null: nothing has asked since the last failure.
    private Dictionary<string, Queue<PublishedRow>>? _replaceable = [];
    private FailedChanges? _failedChanges;

    // A transaction that begins meanwhile is the save's own.
    private bool _isSaving;

    /// <summary>Whether a transaction has lost an accepted save together with its messages, perhaps unnoticed by the application.</summary>
    public bool HasLostSave { get; private set; }

    public bool HasEnded { get; private set; }

    public bool IsEmpty => _unsaved.Count == 0;

    public IEnumerable<OutboxTarget> Targets => Unsaved.Select(static row => row.Target).OfType<OutboxTarget>().Distinct();

    private IEnumerable<PublishedRow> Unsaved => _unsaved.Where(static row => row.Doubt != Doubt.Withdrawn);

    /// <summary>Adds a message to the context. It replaces an equal one of a failed attempt.</summary>
    public string Add(OutboxTarget? target, OutboxRow row, WatchedTransaction? transaction, bool followsWrite)
    {
        // EF doesn't report a save that fails while it detects changes.
        _isSaving = false;
        ForgetRolledBack();
        if (transaction is { HasMessages: false }) GuardCommit(transaction);
        if (TakeReplaced(row, transaction) is { } replaced)
        {
            // The failed save may have been committed. With one id, an inbox recognizes the repetition.
            row.MessageId = replaced.Row.MessageId;
            Withdraw(replaced);
        }

        var published = new PublishedRow(target, row) { Transaction = transaction, FollowsWrite = followsWrite };
        changes.Add(published);
        _unsaved.Add(published);
        return row.MessageId;
    }

    /// <summary>It doesn't use the context, which may be disposed.</summary>
    public PublishedRow? FindUnsavedIn(object transactionId) => Unsaved.FirstOrDefault(row => transactionId.Equals(row.Transaction?.Id));

    /// <summary>A message from before the transaction may announce a statement inside it, or one before it.</summary>
    public void Entered()
    {
        if (_isSaving) return;
        foreach (var row in Unsaved.Where(static row => row.Transaction is null)) row.Distrust(Doubt.OtherTransaction);
    }

    /// <exception cref="InvalidOperationException">The save would separate a message from its data.</exception>
    public void Saving(WatchedTransaction? transaction)
    {
        _saved.ReleaseAccepted();
        if (_rolledBack.Find(changes.IsAdded) is { } discarded && changes.HasOthers()) throw Breach.RolledBack.For(db, discarded);
        ForgetRolledBack();
        Check(transaction);
        _isSaving = transaction is null;
    }

    public void SaveFailed()
    {
        _isSaving = false;
        if (_unsaved.Count == 0) return;
        _unsaved.ForEach(static row => row.Distrust(Doubt.FailedSave));
        _failedChanges = new(changes.OtherEntries());
        _replaceable = null;
    }

    /// <returns>The number of messages among the saved entities.</returns>
    public int Saved(WatchedTransaction? transaction, long step)
    {
        _isSaving = false;
        _replaceable = null;
        _unsaved.RemoveAll(static row => row.Doubt == Doubt.Withdrawn);
        return _saved.TakeFrom(_unsaved, transaction, step).Count;
    }

    /// <summary>Called after the interceptors of a save that has committed the application's entities.</summary>
    public void CheckCommittedSave()
    {
        if (Unsaved.FirstOrDefault() is { } late) throw Breach.AfterSave.For(db, late);
    }

    public bool MustSaveBeforeSavepoint(WatchedTransaction transaction) =>
        _unsaved.Count > 0 && AreOnlyChanges() && FindUnsavedIn(transaction.Id) is not null;

    /// <summary>Called for the application's savepoints, and not for those of a save.</summary>
    public void CreatedSavepoint(WatchedTransaction transaction) => transaction.UnsavedAtSavepoint ??= FindUnsavedIn(transaction.Id);

    /// <summary>Returns the context once for each save that the commit needs.</summary>
    public IEnumerable<DbContext> SavesBeforeCommit(WatchedTransaction transaction)
    {
        if (Unsaved.Any(IsWrittenByRunningSave))
        {
            if (Unsaved.FirstOrDefault(row => changes.IdOf(row) is null) is { } late) throw Breach.Unsaved.For(db, late);
            yield break;
        }

        Check(transaction);
        for (var saves = 0; _unsaved is [var first, ..]; saves++)
        {
            var maySave = saves < WatchedContext.MostSavesPerCommit && AreOnlyChanges();
            if (!maySave) throw Breach.Unsaved.For(db, first);
            yield return db;
        }
    }

    /// <summary>Handles the loss of all that a transaction did after a step: its first one, or that of a savepoint.</summary>
    /// <param name="isRollback">False: the transaction has ended otherwise, so the application may have committed it outside of EF.</param>
    public void Undo(WatchedTransaction transaction, long step, bool isRollback)
    {
        var isSavepoint = step > transaction.FirstStep;
        // EF doesn't name the savepoint, so the rollback may have gone to any of them.
        transaction.Dropped = isSavepoint ? transaction.UnsavedAtSavepoint : null;
        transaction.IsUndone = !isSavepoint;
        if (transaction is { IsUndone: true, LastSaveStep: > 0 }) HasLostSave = transaction.HasMessages;
        _unsaved.InsertRange(0, _saved.TakeUnaccepted(transaction.TakeSavedAfter(step)));
        var undone = Unsaved.Where(row => row.Transaction == transaction).ToList();
        if (undone.Count == 0) return;

        // Unsaved entities outlive a rollback. Their messages stay with them, so that the next save refuses both.
        var withdraws = isRollback && !changes.HasOthers();
        foreach (var row in undone)
        {
            row.Transaction = null;
            row.FollowsWrite = !isRollback;
            row.Distrust(Doubt.UndoneChanges);
            if (withdraws) Withdraw(row);
        }

        ForgetGivenUp();
        _replaceable = null;
    }

    /// <summary>Handles an explicit rollback. Code that goes on may have published its messages for the save that follows.</summary>
    public void RolledBack(WatchedTransaction transaction)
    {
        if (_unsaved.Count > 0 && !changes.HasOthers())
        {
            _rolledBack.AddRange(Unsaved.Where(row => row.Transaction == transaction));
            _unsaved.RemoveAll(_rolledBack.ToHashSet().Contains);
            _replaceable = null;
        }

        Undo(transaction, transaction.FirstStep, isRollback: true);
    }

    public void ForgetRolledBack()
    {
        _rolledBack.ForEach(changes.Detach);
        _rolledBack.Clear();
    }

    /// <summary>Returns the context if its commit needs a save. EF's in-memory provider has no transaction that could end.</summary>
    public IEnumerable<DbContext> SavesBeforeCommitInMemory()
    {
        if (Unsaved.FirstOrDefault(changes.IsAdded) is not { } first) return [];
        return AreOnlyChanges() ? [db] : throw Breach.Unsaved.For(db, first);
    }

    /// <summary>Called when the context is disposed or returns to its pool.</summary>
    public void End()
    {
        HasEnded = true;
        if (_unsaved.Count == 0) return;
        var added = changes.AddedEntities();
        var lost = Unsaved.Where(row => added.Contains(row.Row) ? MayHaveStoredData(row) : FollowsCommittedSave(row)).ToList();
        Report(lost);

        // A failed save or a rollback has already told the application that the message isn't stored.
        static bool MayHaveStoredData(PublishedRow row) =>
            row.Doubt is not (Doubt.FailedSave or Doubt.UndoneChanges) || row.FollowsWrite;
    }

    /// <summary>Latin-1 keeps each byte of a binary body.</summary>
    private static string ContentOf(OutboxRow row) =>
        $"{row.Connection}\n{row.Topic}\n{row.Fingerprint}\n{Encoding.Latin1.GetString(row.Body)}";

    private static bool FollowsCommittedSave(PublishedRow row) =>
        row is { Transaction: null, Doubt: Doubt.None or Doubt.OtherTransaction, FollowsWrite: true };

    private void Check(WatchedTransaction? transaction)
    {
        if (transaction?.Dropped is { } parted) throw Breach.CrossesSavepoint.For(db, parted);
        ForgetGivenUp();
        foreach (var row in _unsaved)
        {
            if (FindBreach(row, transaction) is { } breach) throw breach.For(db, row);
        }

        if (_unsaved.Find(static row => row.Doubt == Doubt.FailedSave) is not { } failed) return;
        var onlyTriesAgain = _unsaved.TrueForAll(static row => row.Doubt == Doubt.FailedSave)
            && _failedChanges!.AreAmong(changes.OtherEntries());
        if (!onlyTriesAgain) throw Breach.FailedSave.For(db, failed);
    }

    private Breach? FindBreach(PublishedRow row, WatchedTransaction? transaction)
    {
        if (!changes.IsAdded(row)) return Breach.Dropped;
        if (row.Doubt == Doubt.UndoneChanges || row.Transaction is { IsCommitted: true }) return Breach.EndedTransaction;
        if (row.Doubt == Doubt.OtherTransaction || row.Transaction != transaction) return Breach.OtherTransaction;
        return null;
    }

    /// <summary>At the commit of a save's own transaction, its rows still count as added, but they have their ids.</summary>
    private bool IsWrittenByRunningSave(PublishedRow row)
    {
        var isUndone = row.Doubt is Doubt.UndoneChanges or Doubt.Withdrawn;
        if (isUndone || row.Transaction is not null) return false;
        return changes.IsAdded(row) && changes.IdOf(row) is not null;
    }

    private bool AreOnlyChanges() => !changes.HasOthers() && !_saved.HasUnaccepted;

    /// <summary>Outside a transaction, ChangeTracker.Clear() is the rollback of a message.</summary>
    private void ForgetGivenUp()
    {
        var cleared = Unsaved.Where(row => row.Transaction is not { IsCommitted: false } && !changes.IsAdded(row)).ToList();
        Report(cleared.FindAll(FollowsCommittedSave));
        cleared.ForEach(Withdraw);
        _unsaved.RemoveAll(static row => row.Doubt == Doubt.Withdrawn);
    }

    private void Report(List<PublishedRow> lost)
    {
        if (lost is not [{ Row: var first }, ..]) return;
        Log.MessagesNotSaved(logger, db.GetType().Name, lost.Count, first.MessageId, first.Topic);
    }

    private void Withdraw(PublishedRow row)
    {
        changes.Detach(row);
        row.Distrust(Doubt.Withdrawn);
    }

    /// <summary>Returns the equal message of failed work, which repeated code publishes again; null: none.</summary>
    private PublishedRow? TakeReplaced(OutboxRow message, WatchedTransaction? transaction)
    {
        _replaceable ??= _unsaved.Where(static row => row.Doubt is Doubt.FailedSave or Doubt.UndoneChanges)
            .GroupBy(static row => ContentOf(row.Row))
            .ToDictionary(static equal => equal.Key, static equal => new Queue<PublishedRow>(equal));
        if (_replaceable.Count == 0) return null;
        if (_replaceable.GetValueOrDefault(ContentOf(message)) is not { Count: > 0 } equal) return null;
        var old = equal.Dequeue();
        var isOwed = old.Transaction is null ? changes.IsAdded(old) : old.Transaction == transaction;
        return isOwed ? old : null;
    }

    private void GuardCommit(WatchedTransaction transaction)
    {
        var guard = new CommitGuard(db, this, transaction);
        if (transaction.Id is Transaction scope) guard.EnlistIn(scope);
        else if (db.Database.IsRelational()) SharedTransactions.Add(guard);
    }
}
