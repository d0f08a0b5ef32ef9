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

        (published.Step, published.Transaction, published.Announces, published.Doubt) = (step, transaction, announces, Doubt.None);
        transaction?.Unsaved.Push(published);
        _lastStep = step;
        return published.Row.MessageId;
    }

    public void Saving(WatchedTransaction? transaction)
    {
        _saved.ReleaseAccepted();
        ForgetCleared();
        if (_unsaved.Find(static row => row.Doubt == Doubt.UndoneSave) is { Row: var orphan })
            throw StaleEntities.Refusal(db, $"message {orphan.MessageId} for {orphan.Topic}");
        _failed?.Distrust(_unsaved);
    }

    public void SaveFailed(WatchedTransaction? transaction, bool hasSeenWrite)
    {
        if (transaction is not null && !hasSeenWrite && changes.HasOthers())
        {
            foreach (var row in transaction.Unsaved.Where(changes.IsAdded)) row.Announces = Announced.Unknown;
        }

        foreach (var row in _unsaved) row.Distrust(Doubt.FailedSave);
        if (_unsaved.Count > 0) Failed.SaveFailed(_lastStep);
    }

    public int Saved(WatchedTransaction? transaction, long step, int entities)
    {
        var rows = _saved.TakeFrom(_unsaved, transaction, step);
        WarnOfDoubts(rows, transaction, entities > rows.Count);
        _failed = null;
        if (transaction is null) return rows.Count;
        transaction.Unsaved.Clear();
        _unsaved.ForEach(transaction.Unsaved.Push);
        // No entity shares the fate of these messages.
        if (entities == rows.Count) rows.ForEach(static row => row.Announces = Announced.Statement);
        return rows.Count;
    }

    public bool FollowsMessageOf(WatchedTransaction transaction) => transaction.Unsaved.TryPeek(out var last) && changes.IsAdded(last);

    public bool MustSaveBeforeSavepoint(WatchedTransaction transaction)
    {
        if (!transaction.HasWritten || !FollowsMessageOf(transaction)) return false;
        if (!AreOnlyChanges() || _unsaved.Exists(static row => row.Doubt != Doubt.None)) return false;
        _savedBySavepoint = _unsaved.Find(row => row.Announces != Announced.InterceptedSave && row.Step > transaction.LastReleaseStep);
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
        var isRollback = ending != Ending.Unseen;
        List<PublishedRow> rows = [];
        while (transaction.Unsaved.TryPeek(out var row) && row.Step > step) rows.Add(transaction.Unsaved.Pop());
        var hasWritten = transaction.HasWritten || step > transaction.FirstStep;
        // With other changes, the next save stores both, as it does with any row.
        var withdraws = isRollback && rows.Count > 0 && !changes.HasOthers();
        foreach (var row in rows.Where(changes.IsAdded))
        {
            // Before an explicit rollback, the application may publish about the failure.
            var followsEarlierSave = row.Announces == Announced.EarlierSave && ending != Ending.Rollback;
            var followsSave = row.Announces == Announced.InterceptedSave || followsEarlierSave;
            if (withdraws) Failed.Withdraw(row, ending, followsSave);
            else if (followsSave && (isRollback || !transaction.IsForeign)) row.Distrust(Doubt.UndoneSave);
            else if (hasWritten || row.Announces != Announced.Unknown) row.Distrust(Doubt.UndoneChanges);
            else if (ending == Ending.Rollback || row.Doubt == Doubt.None) row.Distrust(Doubt.EndedTransaction);
        }

        var withdrawsEvents = rows.Exists(static row => row is { Announces: Announced.InterceptedSave, Doubt: Doubt.Withdrawn });
        // A retry follows a disposal without the application's notice, and would publish for changes that EF doesn't save again.
        if (transaction.LastSaveStep > step) HasWithdrawnEvents = withdrawsEvents && ending == Ending.Rollback;
        if (transaction.Dropped?.Step > step) transaction.Dropped = null;
        if (isRollback || !transaction.IsForeign) rows.AddRange(UndoSaves(transaction, step));
        foreach (var row in rows) (row.Transaction, row.Announces) = (null, Announced.Unknown);
        if (_unsaved.Count > 0) Failed.TransactionFailed(transaction, step, _lastStep, hadMessages: rows.Count > 0);
    }

    public void End(WatchedTransaction? last)
    {
        if (last is { Id: Guid, IsForeign: false }) ReportEarlier(last, last.Saved.Select(static saved => saved.Message));
        if (_failed?.Disposed is { } disposed) Warn(Log.MessageDisposed, disposed.Row);
        if (_unsaved.Count == 0) return;
        var added = changes.AddedEntities();
        ReportCleared(_unsaved.Where(row => !added.Contains(row.Row)));
        if (_unsaved.FindAll(row => added.Contains(row.Row) && !IsGivenUp(row)) is [var first, ..] lost)
            Log.MessagesNotSaved(logger, db.GetType().Name, lost.Count, first.Row.MessageId, first.Row.Topic);

        // After a failed save, the application has got an exception.
        bool IsGivenUp(PublishedRow row) => row.Doubt == Doubt.FailedSave && (row.Transaction is { IsCommitted: false } || !IsOwed(row));
    }

    /// <summary>A commit saves messages if nothing else is unsaved. It leaves those of failed work for the application's save.</summary>
    private IEnumerable<DbContext> SavesOfMessages(WatchedTransaction transaction)
    {
        // At the commit of a save's own transaction, its rows still count as added, but they have their ids.
        while (_unsaved is [.., var last] && !(changes.IsAdded(last) && changes.IdOf(last) is not null))
        {
            if (!changes.IsAdded(last)) ForgetCleared();
            if (!AreOnlyChanges()) yield break;
            var aside = _unsaved.FindAll(static row => row.Doubt != Doubt.None);
            // A message from before a strategy's work holds for each attempt.
            if (aside.Count == _unsaved.Count && _failed is { IsRepeated: true }) aside.RemoveAll(static row => row.Strategy is null);
            if (aside.Count == _unsaved.Count) yield break;
            _unsaved.RemoveAll(aside.ToHashSet().Contains);
            if (_unsaved.Find(row => row.Transaction != transaction) is { } earlier) Warn(Log.EarlierMessageCommitted, earlier.Row);
            aside.ForEach(changes.Detach);
            try
            {
                yield return db;
            }
            finally
            {
                aside.ForEach(changes.Add);
                aside.ForEach(static row => row.Distrust(Doubt.UndoneChanges));
                _unsaved.InsertRange(0, aside);
            }
        }
    }

    private void Warn(Action<ILogger, string, string, string> log, OutboxRow row) =>
        log(logger, db.GetType().Name, row.MessageId, row.Topic);

    /// <returns>The rows that the context saves again, because it hasn't accepted them.</returns>
    private List<PublishedRow> UndoSaves(WatchedTransaction transaction, long step)
    {
        var isSavepoint = step > transaction.FirstStep;
        var undone = transaction.TakeSavedAfter(step);
        var kept = _saved.TakeUnaccepted(undone);
        ReportEarlier(transaction, undone.Except(kept));
        if (isSavepoint) transaction.Dropped ??= undone.Except(kept).LastOrDefault(row => row.Step < step);
        if (isSavepoint && _savedBySavepoint is { } guessed && guessed.Transaction == transaction && guessed.Step < step)
            Warn(Log.SavepointKeptMessage, guessed.Row);
        _savedBySavepoint = null;
        if (kept.Count == 0) return kept;
        kept.ForEach(static row => row.Distrust(Doubt.FailedSave));
        kept.ForEach(Failed.Add);
        _unsaved.InsertRange(0, kept);
        return kept;
    }

    private void WarnOfDoubts(List<PublishedRow> saved, WatchedTransaction? transaction, bool hasOtherChanges)
    {
        if (_failed?.Disposed is { } disposed) Warn(Log.MessageDisposed, disposed.Row);
        else if (_failed?.Withdrawn is { } withdrawn) Warn(Log.MessageWithdrawn, withdrawn.Row);
        // A save or a strategy that only tries again stores the same changes and messages.
        var newer = saved.Find(row => row.Failures > saved[0].Failures);
        var harmless = _failed is { IsRepeated: true } && hasOtherChanges ? Doubt.EndedTransaction : Doubt.FailedSave;
        var outdated = saved.Find(row => row.Doubt > (newer is null ? harmless : Doubt.None) || MayBeUndone(row));
        if (outdated is null) return;
        Warn(newer?.Row.Topic == outdated.Row.Topic ? Log.MessageMayRepeat : Log.OutdatedMessageSaved, outdated.Row);

        // A rollback may have gone to an earlier savepoint, and an outer scope may still fail.
        bool MayBeUndone(PublishedRow row) => row.Transaction is { MaybeUndone: var (after, until) } own
            && ((after < row.Step && row.Step < until) || (own.IsOpenScope && own != transaction));
    }

    /// <summary>Whether a save would store unsaved messages and nothing else.</summary>
    private bool AreOnlyChanges()
    {
        if (_unsaved.Count == 0 || changes.HasOthers()) return false;
        ForgetCleared();
        _failed?.Distrust(_unsaved);
        return _unsaved.Count > 0 && _unsaved.TrueForAll(row => changes.IdOf(row) is null) && !_saved.HasUnaccepted;
    }

    private void ForgetCleared()
    {
        if (_unsaved.TrueForAll(changes.IsAdded)) return;
        ReportCleared(_unsaved.Where(row => !changes.IsAdded(row)));
        _unsaved.RemoveAll(row => !changes.IsAdded(row));
    }

    private void ReportEarlier(WatchedTransaction failed, IEnumerable<PublishedRow> undone)
    {
        if (undone.FirstOrDefault(row => row.Step < failed.FirstStep && IsOwed(row)) is { } row) Warn(Log.EarlierMessageUndone, row.Row);
    }

    private void ReportCleared(IEnumerable<PublishedRow> cleared)
    {
        if (cleared.FirstOrDefault(one => IsOwed(one) || one is { Doubt: Doubt.None, Transaction.HasWritten: true }) is not { } row) return;
        if (row.Transaction is { IsCommitted: false, IsForeign: false } open) open.Dropped ??= row;
        else Warn(Log.MessageDropped, row.Row);
    }

    /// <summary>Whether the data of a message may be stored without it.</summary>
    private bool IsOwed(PublishedRow row) => row.Announces != Announced.Unknown || (row.Step <= _leftStep && row.Doubt != Doubt.Withdrawn);
}
