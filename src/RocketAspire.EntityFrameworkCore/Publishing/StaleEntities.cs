using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// After a rollback, the context takes the entities that the transaction has saved for stored. Repeated code then saves none of their
/// changes, and would store a message without its data.
/// </summary>
internal sealed class StaleEntities(DbContext db)
{
    // Tells whether the application has cleared the context since the save.
    private object? _entity;
    private WatchedTransaction? _transaction;
    private bool _isRolledBack;

    public static InvalidOperationException Refusal(DbContext db, string message) => new(
        $"{db.GetType().Name} still tracks changes that it saved in a transaction that wasn't committed, so it could store {message} "
        + "without them: call ChangeTracker.Clear() after a rollback, also to a savepoint, or at the start of each attempt, and load the "
        + "entities again");

    public bool ExistIn(WatchedTransaction? current)
    {
        if (_entity is null) return false;
        var isUndone = _isRolledBack || !(_transaction!.IsCommitted || _transaction.Id.Equals(current?.Id));
        return isUndone && db.Entry(_entity).State != EntityState.Detached;
    }

    public void Saved(WatchedTransaction transaction, object? entity)
    {
        if (ExistIn(transaction)) return;
        if (_transaction is null) db.ChangeTracker.Tracked += OnTracked;
        (_entity, _transaction, _isRolledBack) = (entity, transaction, false);
    }

    public void RolledBackToSavepoint() => _isRolledBack = true;

    /// <summary>An entity is tracked again only after the context has let go of it.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        if (ReferenceEquals(tracked.Entry.Entity, _entity)) _entity = null;
    }
}
