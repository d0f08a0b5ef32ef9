using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Applies the default rules to the unsaved messages of one context, so that none is lost or stored without its data in silence. Only a
/// save passes over all of them. Each other event looks at the messages that it concerns.
/// </summary>
/// <remarks>
/// <para>
/// A message "announces" the change that it reports to consumers. A guard throws only after a rollback has undone a save that EF has
/// accepted, because EF won't repeat that save. In doubt it stores the message and warns: after an undone statement, a correct program and
/// a faulty one can make the same calls, EF doesn't name savepoints, and Dapper's statements raise no event. If a rollback has withdrawn
/// the events of that save, Publish accepts messages for new changes, because a job may go on with its next item.
/// </para>
/// <para>
/// The disposal of an uncommitted transaction that EF owns counts as a rollback. The application may have committed the
/// <c>DbTransaction</c>, so the next save or the context's end warns of the withdrawn message. If the disposal has also undone the save
/// before that message, a save in a new transaction throws until <c>Clear()</c>, because a retry would succeed without the message.
/// </para>
/// <para>
/// A message that is published in a transaction while the context has no changes announces a write. A new savepoint saves it first, and a
/// commit warns if it is gone, because a rollback or <c>Clear()</c> would drop it and keep the write. <c>Clear()</c> drops a message
/// without a warning if it was published beside unsaved changes, and its save has failed or EF has seen no write.
/// </para>
/// </remarks>
internal sealed class PublishedRows(DbContext db, TrackedChanges changes, ILogger logger) : IPublishedRows
{
    private readonly List<PublishedRow> _unsaved = [];
    private readonly SavedRows _saved = new(changes);
    private FailedWork? _failed;

    // The message that the last savepoint has saved, if it may announce a later change.
    private PublishedRow? _savedBySavepoint;

    // The step of the last message, and of the last one that a commit has left unsaved.
    private long _lastStep;
    private long _leftStep;

    public bool HasWithdrawnEvents { get; private set; }

    public bool HasLostSave => _failed is { HasUndoneSave: true };

    private bool IsRepeated => _failed is { IsRepeated: true };

    private FailedWork Failed => _failed ??= new(changes, _unsaved);

    public string Add(OutboxTarget? target, OutboxRow row, WatchedTransaction? transaction, long step, Announced announces)
    {
        var published = _failed?.TakeRowFor(row);
        if (published is null)
        {
            published = new(target, row) { Strategy = ExecutionStrategy.Current, Failures = _failed?.Count ?? 0 };
            changes.Add(published);
            _unsaved.Add(published);
            _failed?.Add(published);
        }

        published.Step = step;
        published.Transaction = transaction;
        published.Announces = announces;
        published.Doubt = Doubt.None;
        transaction?.Unsaved.Push(published);
        _lastStep = step;
        return published.Row.MessageId;
    }

    public void Saving(WatchedTransaction? transaction)
    {
        _saved.ReleaseAccepted();
        ForgetCleared();
        var orphan = _unsaved.Find(static row => row.Doubt == Doubt.UndoneSave);
        if (orphan is not null) throw StaleEntities.Refusal(db, $"message {orphan.Row.MessageId} for {orphan.Row.Topic}");
        _failed?.Distrust(_unsaved);
    }

    public void SaveFailed(WatchedTransaction? transaction, bool hasSeenWrite)
    {
        if (transaction is not null && !hasSeenWrite) AttributeToFailedSave(transaction);
        foreach (var row in _unsaved) row.Distrust(Doubt.FailedSave);
        if (_unsaved.Count > 0) Failed.SaveFailed(_lastStep);
    }

    public int Saved(WatchedTransaction? transaction, long step, int entities)
    {
        var rows = _saved.TakeFrom(_unsaved, transaction, step);
        WarnOfWithdrawn();
        WarnOfOutdated(rows, transaction, hasOtherChanges: entities > rows.Count);
        _failed = null;
        if (transaction is null) return rows.Count;

        transaction.Unsaved.Clear();
        foreach (var row in _unsaved) transaction.Unsaved.Push(row);
        var hasOnlyMessages = entities == rows.Count;
        if (hasOnlyMessages)
        {
            // No entity shares the fate of these messages.
            foreach (var row in rows) row.Announces = Announced.Statement;
        }

        return rows.Count;
    }

    public bool FollowsMessageOf(WatchedTransaction transaction)
    {
        if (transaction.Unsaved.Count == 0) return false;
        var last = transaction.Unsaved.Peek();
        return changes.IsAdded(last);
    }

    public bool MustSaveBeforeSavepoint(WatchedTransaction transaction)
    {
        if (!transaction.HasWritten) return false;
        if (!FollowsMessageOf(transaction)) return false;
        var savesOnlyMessages = PrepareSaveOfMessages();
        if (!savesOnlyMessages) return false;
        if (_unsaved.Exists(IsInDoubt)) return false;

        _savedBySavepoint = _unsaved.Find(row => MayAnnounceLaterChange(row, transaction));
        return true;
    }

    public IEnumerable<DbContext> SavesBeforeCommit(WatchedTransaction transaction) =>
        SavesOfMessages(transaction).Take(WatchedContext.MostSavesPerCommit);

    /// <summary>The data of the messages that this commit has left unsaved may be stored now.</summary>
    public void Committed(OutboxRow? dropped)
    {
        _leftStep = _lastStep;
        if (dropped is not null) Warn(Log.MessageDropped, dropped);
    }

    public void Undo(WatchedTransaction transaction, long step, Ending ending)
    {
        var rows = TakeUnsavedAfter(transaction, step);
        WithdrawOrDistrust(rows, transaction, step, ending);

        var undoesAcceptedSave = transaction.LastSaveStep > step;
        if (undoesAcceptedSave)
        {
            // A retry follows a disposal without the application's notice, and would publish for changes that EF doesn't save again.
            HasWithdrawnEvents = ending == Ending.Rollback && rows.Exists(IsWithdrawnEvent);
        }

        var undoesDropped = transaction.Dropped is { } dropped && dropped.Step > step;
        if (undoesDropped) transaction.Dropped = null;

        if (AreSavesUndone(transaction, ending))
        {
            var unaccepted = UndoSaves(transaction, step);
            rows.AddRange(unaccepted);
        }

        foreach (var row in rows)
        {
            row.Transaction = null;
            row.Announces = Announced.Unknown;
        }

        if (_unsaved.Count > 0) Failed.TransactionFailed(transaction, step, _lastStep, hadMessages: rows.Count > 0);
    }

    public void End(WatchedTransaction? last)
    {
        if (last is not null && EndsWithContext(last))
        {
            var undone = last.Saved.Select(static saved => saved.Message);
            ReportEarlier(last, undone);
        }

        if (_failed?.Disposed is { } disposed) Warn(Log.MessageDisposed, disposed.Row);
        if (_unsaved.Count > 0) ReportUnsaved();
    }

    private static bool IsInDoubt(PublishedRow row) => row.Doubt != Doubt.None;

    private static bool IsWithdrawnEvent(PublishedRow row) => row.Announces == Announced.InterceptedSave && row.Doubt == Doubt.Withdrawn;

    private static bool MayAnnounceLaterChange(PublishedRow row, WatchedTransaction transaction) =>
        row.Announces != Announced.InterceptedSave && row.Step > transaction.LastReleaseStep;

    /// <summary>A scope's transaction and a foreign one may still commit after the context has ended.</summary>
    private static bool EndsWithContext(WatchedTransaction transaction)
    {
        var isScope = transaction.Id is not Guid;
        return !isScope && !transaction.IsForeign;
    }

    /// <summary>A foreign transaction that has ended without an event may have committed.</summary>
    private static bool AreSavesUndone(WatchedTransaction transaction, Ending ending) => ending != Ending.Unseen || !transaction.IsForeign;

    /// <summary>Removes the messages that were published after a step, and returns them, the latest first.</summary>
    private static List<PublishedRow> TakeUnsavedAfter(WatchedTransaction transaction, long step)
    {
        List<PublishedRow> rows = [];
        var unsaved = transaction.Unsaved;
        while (unsaved.Count > 0 && unsaved.Peek().Step > step)
        {
            var row = unsaved.Pop();
            rows.Add(row);
        }

        return rows;
    }

    private static bool FollowsSave(PublishedRow row, Ending ending)
    {
        if (row.Announces == Announced.InterceptedSave) return true;
        // Before an explicit rollback, the application may publish about the failure.
        return row.Announces == Announced.EarlierSave && ending != Ending.Rollback;
    }

    /// <returns>None: the ending adds no doubt to the message.</returns>
    private static Doubt DoubtAfterUndo(PublishedRow row, WatchedTransaction transaction, Ending ending, bool hasWritten)
    {
        if (FollowsSave(row, ending) && AreSavesUndone(transaction, ending)) return Doubt.UndoneSave;
        if (hasWritten || row.Announces != Announced.Unknown) return Doubt.UndoneChanges;
        if (ending == Ending.Rollback || !IsInDoubt(row)) return Doubt.EndedTransaction;
        return Doubt.None;
    }

    /// <summary>A rollback may have gone to an earlier savepoint, and an outer scope may still fail.</summary>
    private static bool MayBeUndone(PublishedRow row, WatchedTransaction? current)
    {
        var own = row.Transaction;
        if (own is null) return false;

        var (after, until) = own.MaybeUndone;
        var isAmongUndoneSteps = after < row.Step && row.Step < until;
        var isOfOuterScope = own.IsOpenScope && own != current;
        return isAmongUndoneSteps || isOfOuterScope;
    }

    /// <summary>If the failed save had changes of the application, the transaction's messages count as announcing them.</summary>
    private void AttributeToFailedSave(WatchedTransaction transaction)
    {
        if (!changes.HasOthers()) return;
        foreach (var row in transaction.Unsaved)
        {
            if (changes.IsAdded(row)) row.Announces = Announced.Unknown;
        }
    }

    private void WithdrawOrDistrust(List<PublishedRow> rows, WatchedTransaction transaction, long step, Ending ending)
    {
        if (rows.Count == 0) return;

        var isRollback = ending != Ending.Unseen;
        var isSavepoint = step > transaction.FirstStep;
        var hasWritten = transaction.HasWritten || isSavepoint;
        // With other changes, the next save stores both, as it does with any row.
        var withdraws = isRollback && !changes.HasOthers();
        foreach (var row in rows)
        {
            if (!changes.IsAdded(row)) continue;
            if (withdraws) Failed.Withdraw(row, ending, FollowsSave(row, ending));
            else row.Distrust(DoubtAfterUndo(row, transaction, ending, hasWritten));
        }
    }

    /// <summary>A commit saves messages if nothing else is unsaved. It leaves those of failed work for the application's save.</summary>
    /// <remarks>
    /// A save would store changes that the application didn't ask for, and the messages alone could announce these. Messages from before
    /// the execution strategy that retried the work are saved. Each commit passes over the others again, until a save or <c>Clear()</c>
    /// removes them.
    /// </remarks>
    private IEnumerable<DbContext> SavesOfMessages(WatchedTransaction transaction)
    {
        while (_unsaved.Count > 0)
        {
            var last = _unsaved[^1];
            var isAdded = changes.IsAdded(last);
            // At the commit of a save's own transaction, its rows still count as added, but they have their ids.
            var isBeingSaved = isAdded && changes.IdOf(last) is not null;
            if (isBeingSaved) yield break;
            if (!isAdded) ForgetCleared();

            var savesOnlyMessages = PrepareSaveOfMessages();
            if (!savesOnlyMessages) yield break;
            var aside = RowsOfFailedWork();
            if (aside.Count == _unsaved.Count) yield break;

            _unsaved.RemoveAll(aside.ToHashSet().Contains);
            WarnOfEarlierCommitted(transaction);
            foreach (var row in aside) changes.Detach(row);
            try
            {
                yield return db;
            }
            finally
            {
                PutBack(aside);
            }
        }
    }

    private List<PublishedRow> RowsOfFailedWork()
    {
        var rows = _unsaved.FindAll(IsInDoubt);
        var areAllInDoubt = rows.Count == _unsaved.Count;
        // A message from before a strategy's work holds for each attempt.
        if (areAllInDoubt && IsRepeated) rows.RemoveAll(static row => row.Strategy is null);
        return rows;
    }

    private void PutBack(List<PublishedRow> aside)
    {
        foreach (var row in aside) changes.Add(row);
        foreach (var row in aside) row.Distrust(Doubt.UndoneChanges);
        _unsaved.InsertRange(0, aside);
    }

    /// <returns>The rows that the context saves again, because it hasn't accepted them.</returns>
    private List<PublishedRow> UndoSaves(WatchedTransaction transaction, long step)
    {
        var undone = transaction.TakeSavedAfter(step);
        var kept = _saved.TakeUnaccepted(undone);
        var lost = undone.Except(kept).ToList();
        ReportEarlier(transaction, lost);

        var isSavepoint = step > transaction.FirstStep;
        if (isSavepoint)
        {
            transaction.Dropped ??= lost.FindLast(row => row.Step < step);
            WarnOfKeptBySavepoint(transaction, step);
        }

        _savedBySavepoint = null;
        if (kept.Count == 0) return kept;

        foreach (var row in kept) row.Distrust(Doubt.FailedSave);
        foreach (var row in kept) Failed.Add(row);
        _unsaved.InsertRange(0, kept);
        return kept;
    }

    /// <summary>Brings the unsaved messages up to date, unless the context has other changes.</summary>
    /// <returns>Whether a save would store unsaved messages and nothing else.</returns>
    private bool PrepareSaveOfMessages()
    {
        if (_unsaved.Count == 0) return false;
        if (changes.HasOthers()) return false;

        ForgetCleared();
        _failed?.Distrust(_unsaved);
        if (_unsaved.Count == 0) return false;

        var areAllNew = _unsaved.TrueForAll(row => changes.IdOf(row) is null);
        return areAllNew && !_saved.HasUnaccepted;
    }

    private void ForgetCleared()
    {
        if (_unsaved.TrueForAll(changes.IsAdded)) return;
        ReportCleared(_unsaved.Where(IsCleared));
        _unsaved.RemoveAll(IsCleared);
    }

    private bool IsCleared(PublishedRow row) => !changes.IsAdded(row);

    private void Warn(Action<ILogger, string, string, string> log, OutboxRow row) =>
        log(logger, db.GetType().Name, row.MessageId, row.Topic);

    private void WarnOfEarlierCommitted(WatchedTransaction committing)
    {
        var earlier = _unsaved.Find(row => row.Transaction != committing);
        if (earlier is not null) Warn(Log.EarlierMessageCommitted, earlier.Row);
    }

    private void WarnOfKeptBySavepoint(WatchedTransaction transaction, long step)
    {
        var row = _savedBySavepoint;
        if (row is null) return;
        var outlivesRollback = row.Transaction == transaction && row.Step < step;
        if (outlivesRollback) Warn(Log.SavepointKeptMessage, row.Row);
    }

    private void WarnOfWithdrawn()
    {
        if (_failed is null) return;
        if (_failed.Disposed is { } disposed) Warn(Log.MessageDisposed, disposed.Row);
        else if (_failed.Withdrawn is { } withdrawn) Warn(Log.MessageWithdrawn, withdrawn.Row);
    }

    private void WarnOfOutdated(List<PublishedRow> saved, WatchedTransaction? transaction, bool hasOtherChanges)
    {
        var newer = saved.Find(row => row.Failures > saved[0].Failures);
        var harmless = WorstHarmlessDoubt(hasNewerMessage: newer is not null, hasOtherChanges);
        var outdated = saved.Find(row => row.Doubt > harmless || MayBeUndone(row, transaction));
        if (outdated is null) return;

        var mayRepeat = newer is not null && newer.Row.Topic == outdated.Row.Topic;
        if (mayRepeat) Warn(Log.MessageMayRepeat, outdated.Row);
        else Warn(Log.OutdatedMessageSaved, outdated.Row);
    }

    /// <summary>A save or a strategy that only tries again stores the same changes and messages.</summary>
    private Doubt WorstHarmlessDoubt(bool hasNewerMessage, bool hasOtherChanges)
    {
        if (hasNewerMessage) return Doubt.None;
        if (IsRepeated && hasOtherChanges) return Doubt.EndedTransaction;
        return Doubt.FailedSave;
    }

    private void ReportUnsaved()
    {
        var added = changes.AddedEntities();
        var cleared = _unsaved.Where(row => !added.Contains(row.Row));
        ReportCleared(cleared);

        var lost = _unsaved.FindAll(row => added.Contains(row.Row) && !IsGivenUp(row));
        if (lost.Count == 0) return;
        var first = lost[0].Row;
        Log.MessagesNotSaved(logger, db.GetType().Name, lost.Count, first.MessageId, first.Topic);
    }

    private void ReportEarlier(WatchedTransaction failed, IEnumerable<PublishedRow> undone)
    {
        var earlier = undone.FirstOrDefault(row => row.Step < failed.FirstStep && IsOwed(row));
        if (earlier is not null) Warn(Log.EarlierMessageUndone, earlier.Row);
    }

    private void ReportCleared(IEnumerable<PublishedRow> cleared)
    {
        var row = cleared.FirstOrDefault(MayBeMissed);
        if (row is null) return;

        // The commit of its transaction reports it, so that a rollback causes no warning.
        if (row.Transaction is { IsCommitted: false, IsForeign: false } open)
        {
            open.Dropped ??= row;
            return;
        }

        Warn(Log.MessageDropped, row.Row);
    }

    /// <summary>After a failed save, the application has got an exception.</summary>
    private bool IsGivenUp(PublishedRow row)
    {
        if (row.Doubt != Doubt.FailedSave) return false;
        var isUncommitted = row.Transaction is { IsCommitted: false };
        return isUncommitted || !IsOwed(row);
    }

    /// <summary>Whether a message that the application has cleared may belong to data that stays.</summary>
    private bool MayBeMissed(PublishedRow row)
    {
        if (IsOwed(row)) return true;
        var hasTransactionWritten = row.Transaction is { HasWritten: true };
        return hasTransactionWritten && !IsInDoubt(row);
    }

    /// <summary>Whether the data of a message may be stored without it.</summary>
    private bool IsOwed(PublishedRow row)
    {
        if (row.Announces != Announced.Unknown) return true;
        var isLeftByCommit = row.Step <= _leftStep;
        return isLeftByCommit && row.Doubt != Doubt.Withdrawn;
    }
}
