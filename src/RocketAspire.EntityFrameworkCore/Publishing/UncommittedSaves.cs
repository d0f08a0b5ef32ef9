using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Remembers that a context has written in a transaction that isn't committed yet. If this transaction fails, the context takes its
/// entities for stored. Repeated code then saves none of their changes, and would store a message without its data.
/// </summary>
internal sealed class UncommittedSaves
{
    private static readonly ConditionalWeakTable<DbContext, UncommittedSaves> All = [];

    // For each savepoint, the number of saves before it.
    private readonly Stack<int> _savepoints = new();
    private int _saves;
    private OpenSave? _open;

    // During a save, the number of savepoints that the application has.
    private int? _savepointsBeforeSave;

    // The last transaction that has written, until it commits.
    private object? _writer;

    // The application commits this transaction outside of EF, so its result is unknown.
    private object? _foreign;

    /// <summary>Returns EF's id of the context's transaction, or else the transaction of a TransactionScope; null without one.</summary>
    public static object? TransactionOf(DbContext db) =>
        (object?)db.Database.CurrentTransaction?.TransactionId ?? db.Database.GetEnlistedTransaction() ?? Transaction.Current;

    public static int SavepointsOf(DbContext db) => Of(db)?._savepoints.Count ?? 0;

    public static bool HasWritten(DbContext db, object transaction) => transaction.Equals(Of(db)?._writer);

    public static bool IsForeign(DbContext db, object? transaction) => transaction?.Equals(Of(db)?._foreign) == true;

    public static bool IsSaving(DbContext db) => Of(db)?._savepointsBeforeSave is not null;

    /// <summary>Unlike <see cref="IsSaving"/>, it is false after an interceptor's exception, whose save EF never ends.</summary>
    public static bool IsAtSavepointOfSave(DbContext db) => SavepointsOf(db) > Of(db)?._savepointsBeforeSave;

    /// <summary>Called when the context returns to its pool, and after the inbox has inserted its key.</summary>
    public static void Forget(DbContext db)
    {
        if (Of(db) is { } saves) (saves._open, saves._writer) = (null, null);
    }

    public static void Began(DbContext db)
    {
        if (Of(db) is not { } saves) return;
        saves._savepoints.Clear();
        saves._savepointsBeforeSave = null;
    }

    public static void Saving(DbContext db)
    {
        if (db.Database.CurrentTransaction is not null) All.GetOrCreateValue(db)._savepointsBeforeSave = SavepointsOf(db);
    }

    /// <summary>SQL Server releases no savepoint, so EF reports no end of the one that a save creates.</summary>
    public static void SaveEnded(DbContext db)
    {
        if (Of(db) is not { _savepointsBeforeSave: { } count } saves) return;
        while (saves._savepoints.Count > count) saves._savepoints.Pop();
        saves._savepointsBeforeSave = null;
    }

    public static void UsesForeign(DbContext db, Guid transaction) => All.GetOrCreateValue(db)._foreign = transaction;

    /// <summary>Notes a change that the context won't repeat by itself.</summary>
    public static void Wrote(DbContext db, object transaction)
    {
        var saves = All.GetOrCreateValue(db);
        if (transaction.Equals(saves._foreign) || transaction.Equals(saves._writer)) return;
        saves._writer = transaction;
        if (transaction is not Transaction ambient) return;
        ambient.TransactionCompleted += (_, end) =>
        {
            if (end.Transaction?.TransactionInformation.Status == TransactionStatus.Committed) Committed(db, transaction);
        };
    }

    public static void Saved(DbContext db)
    {
        if (TransactionOf(db) is not { } transaction) return;
        var (isAccepted, entity) = FirstAccepted(db);
        if (isAccepted) Wrote(db, transaction);
        if (entity is null) return;
        var saves = All.GetOrCreateValue(db);
        if (transaction.Equals(saves._foreign) || saves.IsLost(db)) return;
        saves._open = new(transaction, entity, IsRolledBack: false);
        saves._saves++;
        db.ChangeTracker.Tracked -= saves.OnTracked;
        db.ChangeTracker.Tracked += saves.OnTracked;
    }

    public static void Committed(DbContext db, object transaction)
    {
        if (Of(db) is not { } saves) return;
        if (saves._open is { IsRolledBack: false } open && open.Transaction.Equals(transaction)) saves._open = null;
        if (transaction.Equals(saves._writer)) saves._writer = null;
    }

    public static void CreatedSavepoint(DbContext db)
    {
        var saves = All.GetOrCreateValue(db);
        saves._savepoints.Push(saves._saves);
    }

    public static void ReleasedSavepoint(DbContext db) => Of(db)?._savepoints.TryPop(out _);

    /// <summary>EF doesn't name the savepoint, so this takes the last one. Its own rollback of a failed save undoes no other.</summary>
    public static void RolledBackToSavepoint(DbContext db)
    {
        if (Of(db) is not { _open: { } open } saves || saves._savepoints.Count == 0) return;
        if (saves._saves > saves._savepoints.Peek()) saves._open = open with { IsRolledBack = true };
    }

    /// <exception cref="InvalidOperationException">The context still tracks what a failed transaction has saved.</exception>
    public static void ThrowIfLost(DbContext db)
    {
        if (Of(db)?.IsLost(db) != true) return;
        throw new InvalidOperationException(
            $"{db.GetType().Name} still tracks changes that it saved in a transaction that wasn't committed, so it could store this "
            + "message without them: call ChangeTracker.Clear() at the start of each attempt, and load the entities again");
    }

    private static UncommittedSaves? Of(DbContext db) => All.TryGetValue(db, out var saves) ? saves : null;

    /// <summary>The context can repeat a save that hasn't accepted its changes. A deletion may leave no entity.</summary>
    private static (bool IsAccepted, object? Entity) FirstAccepted(DbContext db)
    {
        var (tracker, detects) = (db.ChangeTracker, db.ChangeTracker.AutoDetectChangesEnabled);
        tracker.AutoDetectChangesEnabled = false;
        try
        {
            if (tracker.HasChanges()) return (false, null);
            return (true, tracker.Entries().FirstOrDefault(static entry => !entry.Metadata.HasSharedClrType)?.Entity);
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = detects;
        }
    }

    /// <summary>An entity is tracked again only after the context has let go of it.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        if (ReferenceEquals(tracked.Entry.Entity, _open?.Entity)) _open = null;
    }

    private bool IsLost(DbContext db)
    {
        if (_open is null) return false;
        var isUndone = _open.IsRolledBack || !_open.Transaction.Equals(TransactionOf(db));
        return isUndone && db.Entry(_open.Entity).State != EntityState.Detached;
    }

    /// <param name="Entity">Tells whether the application or the pool has cleared the context since.</param>
    /// <param name="IsRolledBack">A rollback to a savepoint has undone the save.</param>
    private sealed record OpenSave(object Transaction, object Entity, bool IsRolledBack);
}
