using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Remembers that a context has saved in a transaction that isn't committed yet. If this transaction fails, the context takes its entities
/// for stored. Repeated code then saves none of their changes, and would store a message without its data.
/// </summary>
internal sealed class UncommittedSaves
{
    private static readonly ConditionalWeakTable<DbContext, UncommittedSaves> All = [];

    // The entity tells whether the application or the pool has cleared the context since.
    private (object Transaction, object Entity)? _open;
    private object? _foreign;

    // For each savepoint, the number of saves before it.
    private readonly Stack<int> _savepoints = new();
    private int _saves;

    /// <summary>The application commits such a transaction outside of EF, so its result is unknown.</summary>
    public static void UsesForeign(DbContext db, Guid transaction) => All.GetOrCreateValue(db)._foreign = transaction;

    public static void Saved(DbContext db)
    {
        if (PublishedRows.TransactionOf(db) is not { } transaction) return;
        var saves = All.GetOrCreateValue(db);
        if (transaction.Equals(saves._foreign) || saves.IsLost(db) || AcceptedEntity(db) is not { } entity) return;
        (saves._open, saves._saves) = ((transaction, entity), saves._saves + 1);
        db.ChangeTracker.Tracked -= saves.OnTracked;
        db.ChangeTracker.Tracked += saves.OnTracked;
        if (transaction is not Transaction ambient) return;
        ambient.TransactionCompleted += (_, end) =>
        {
            if (end.Transaction?.TransactionInformation.Status == TransactionStatus.Committed) Committed(db, transaction);
        };
    }

    public static void Committed(DbContext db, object transaction)
    {
        if (!All.TryGetValue(db, out var saves)) return;
        if (transaction.Equals(saves._open?.Transaction)) saves._open = null;
        saves._savepoints.Clear();
    }

    public static void CreatedSavepoint(DbContext db)
    {
        var saves = All.GetOrCreateValue(db);
        saves._savepoints.Push(saves._saves);
    }

    /// <summary>
    /// EF doesn't tell the savepoint's name, so this takes the last one. Its own rollback of a failed save undoes no other.
    /// </summary>
    public static void LeftSavepoint(DbContext db, bool isRolledBack)
    {
        if (All.TryGetValue(db, out var saves) && saves._savepoints.TryPop(out var before) && isRolledBack && saves._saves > before
            && saves._open is var (_, entity))
        {
            saves._open = (new object(), entity);
        }
    }

    /// <exception cref="InvalidOperationException">The context still tracks what a failed transaction has saved.</exception>
    public static void ThrowIfLost(DbContext db)
    {
        if (!All.TryGetValue(db, out var saves) || !saves.IsLost(db)) return;
        throw new InvalidOperationException(
            $"{db.GetType().Name} still tracks changes that it saved in a transaction that wasn't committed, so it could store this "
            + "message without them: call ChangeTracker.Clear() at the start of each attempt, and load the entities again");
    }

    /// <summary>Null after a save that hasn't accepted its changes, which the context can therefore save again.</summary>
    private static object? AcceptedEntity(DbContext db)
    {
        var (tracker, detects) = (db.ChangeTracker, db.ChangeTracker.AutoDetectChangesEnabled);
        tracker.AutoDetectChangesEnabled = false;
        try
        {
            return tracker.HasChanges() ? null : tracker.Entries().FirstOrDefault(static entry => !entry.Metadata.HasSharedClrType)?.Entity;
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

    private bool IsLost(DbContext db) =>
        _open is var (transaction, entity) && !transaction.Equals(PublishedRows.TransactionOf(db))
        && db.Entry(entity).State != EntityState.Detached;
}
