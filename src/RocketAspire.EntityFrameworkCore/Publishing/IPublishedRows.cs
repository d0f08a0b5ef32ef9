using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>How a transaction, or its part after a savepoint, has ended without a commit through EF.</summary>
internal enum Ending
{
    Rollback,

    /// <summary>It rolls back, unless the application has committed the provider's transaction before.</summary>
    Disposal,

    /// <summary>The transaction has ended earlier, without an event.</summary>
    Unseen,
}

/// <summary>The unsaved messages of one context, under the default rules or the strict ones.</summary>
internal interface IPublishedRows
{
    /// <summary>Whether the last rollback has withdrawn messages that the interceptors of its saves published.</summary>
    bool HasWithdrawnEvents => false;

    /// <summary>Whether a transaction has lost an accepted save together with its messages, perhaps unnoticed by the application.</summary>
    bool HasLostSave { get; }

    /// <summary>Adds a message to the context. It replaces an equal one of a failed attempt.</summary>
    /// <returns>The id of the message that the context will save.</returns>
    string Add(OutboxTarget? target, OutboxRow row, WatchedTransaction? transaction, long step, Announced announces);

    bool FollowsMessageOf(WatchedTransaction transaction);

    /// <exception cref="InvalidOperationException">The save would separate a message from its data.</exception>
    void Saving(WatchedTransaction? transaction);

    /// <param name="hasSeenWrite">False: the messages of the transaction more likely announce the changes of this save.</param>
    void SaveFailed(WatchedTransaction? transaction, bool hasSeenWrite);

    /// <returns>The number of messages among the saved entities.</returns>
    int Saved(WatchedTransaction? transaction, long step, int entities);

    bool MustSaveBeforeSavepoint(WatchedTransaction transaction);

    /// <summary>Returns the context once for each save that the commit needs.</summary>
    IEnumerable<DbContext> SavesBeforeCommit(WatchedTransaction transaction);

    /// <param name="dropped">A message that the commit lacks; null: none.</param>
    void Committed(OutboxRow? dropped)
    {
    }

    /// <summary>Handles the loss of all that a transaction did after a step: its first one, or that of a savepoint.</summary>
    void Undo(WatchedTransaction transaction, long step, Ending ending);

    /// <summary>Called when the context is disposed or returns to its pool.</summary>
    void End(WatchedTransaction? last);
}
