using System.Transactions;
using Microsoft.EntityFrameworkCore;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Lets a context stop a commit that it doesn't make: that of a TransactionScope, or of another context in the same transaction. It may
/// run after its context is disposed.
/// </summary>
internal sealed class CommitGuard(DbContext db, UnsavedRows rows, WatchedTransaction transaction) : IEnlistmentNotification
{
    public DbContext Context => db;

    public bool HasContextLeft => rows.HasEnded || transaction.IsUndone;

    /// <summary>This option runs the guard before the first phase. Another would force the database into a two-phase commit.</summary>
    public void EnlistIn(Transaction scope) => scope.EnlistVolatile(this, EnlistmentOptions.EnlistDuringPrepareRequired);

    /// <returns>Null: the transaction may commit.</returns>
    public Exception? FindRefusal()
    {
        if (transaction.Dropped is { } parted) return Breach.CrossesSavepoint.For(db, parted);
        return rows.FindUnsavedIn(transaction.Id) is { } unsaved ? Breach.Unsaved.For(db, unsaved) : null;
    }

    public void CreatedSavepoint() => rows.CreatedSavepoint(transaction);

    /// <summary>Only the other context knows whether an unsaved message precedes that savepoint.</summary>
    public void RolledBackToSavepoint()
    {
        CreatedSavepoint();
        transaction.Dropped = transaction.UnsavedAtSavepoint;
    }

    void IEnlistmentNotification.Prepare(PreparingEnlistment preparingEnlistment)
    {
        if (FindRefusal() is { } refusal) preparingEnlistment.ForceRollback(refusal);
        else preparingEnlistment.Done();
    }

    void IEnlistmentNotification.Commit(Enlistment enlistment) => enlistment.Done();

    void IEnlistmentNotification.Rollback(Enlistment enlistment) => enlistment.Done();

    void IEnlistmentNotification.InDoubt(Enlistment enlistment) => enlistment.Done();
}
