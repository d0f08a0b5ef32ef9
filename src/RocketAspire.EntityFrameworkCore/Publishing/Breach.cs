using Microsoft.EntityFrameworkCore;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>A way in which a message can part from its transaction, with the remedy.</summary>
internal sealed record Breach(string Cause, string Remedy)
{
    public static readonly Breach Unsaved = new(
        "isn't saved, so the commit would lose it",
        "call SaveChanges after Publish and before the commit");

    public static readonly Breach EndedOutside = new(
        "wasn't saved when the application ended its transaction outside of EF, so a commit there has lost it",
        "call SaveChanges after Publish, or commit and roll back through EF's transaction");

    public static readonly Breach AfterSave = new(
        "was published after a save that has already committed its data",
        "publish before the save, for example in SavingChanges, or wrap the save in a transaction");

    public static readonly Breach DuringCommit = new(
        "was published during a commit, which has stored its data without it",
        "publish before the commit, or take the context from the application's services");

    public static readonly Breach OtherTransaction = new(
        "was still unsaved when a transaction began to which it doesn't belong",
        "call Publish after you begin that transaction, or call SaveChanges before you begin it");

    public static readonly Breach EndedTransaction = new(
        "is left over from a transaction or savepoint that has ended",
        "call SaveChanges before a commit. After a rollback, and at the start of each attempt, call ChangeTracker.Clear() and make the "
        + "changes again");

    public static readonly Breach RolledBack = new(
        "was discarded by a rollback, and this save may store the change that it announces",
        "call ChangeTracker.Clear() after the rollback. If the message is meant for this save, publish it after the rollback");

    public static readonly Breach FailedSave = new(
        "belongs to a failed save, and the context's changes or messages differ since",
        "call ChangeTracker.Clear(), and make the changes again. In a transaction, also roll back to a savepoint that precedes Publish");

    public static readonly Breach Dropped = new(
        "has left the change tracker unsaved, although its transaction goes on",
        "call SaveChanges before ChangeTracker.Clear(). To give the message up, let the transaction fail, or roll back "
        + "to a savepoint that precedes Publish");

    public static readonly Breach CrossesSavepoint = new(
        "was unsaved at a savepoint, so the rollback to a savepoint may have parted it from its data",
        "call SaveChanges before you create a savepoint, and before another context uses the transaction");

    public InvalidOperationException For(DbContext db, PublishedRow message) => new(
        $"In the outbox of {db.GetType().Name}, message {message.Row.MessageId} for {message.Row.Topic} {Cause}: {Remedy}");
}
