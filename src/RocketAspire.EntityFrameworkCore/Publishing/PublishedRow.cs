using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Why a published message may no longer match the data that the context stores.</summary>
internal enum Doubt
{
    None,

    /// <summary>It was part of a save that failed. The context still tracks the changes of that save.</summary>
    FailedSave,

    /// <summary>A transaction or a savepoint that may have had its data has ended without it.</summary>
    EndedTransaction,

    /// <summary>Its transaction has ended without it, and a rollback has undone what that transaction wrote.</summary>
    UndoneChanges,
}

/// <summary>A message from its call of Publish until its commit.</summary>
/// <param name="target">Null: the context doesn't come from an application with an outbox.</param>
internal sealed class PublishedRow(OutboxTarget? target, OutboxRow row)
{
    public OutboxTarget? Target => target;

    public OutboxRow Row => row;

    /// <summary>The transaction in which it was published or saved; null: none.</summary>
    public object? Transaction { get; set; }

    /// <summary>The number of savepoints that this transaction had then.</summary>
    public int Savepoints { get; set; }

    /// <summary>The id that the database has given the row in <see cref="Transaction"/>; null: it isn't saved.</summary>
    public long? SavedId { get; set; }

    public Doubt Doubt { get; set; }

    /// <summary>It was published while the context still tracked other messages of failed work.</summary>
    public bool IsNewerThanFailure { get; init; }

    /// <summary>It was published next to a write of its transaction, while the context had no changes.</summary>
    public bool AnnouncesWrite { get; set; }

    /// <summary>It was published before the savepoint after which it was saved.</summary>
    public bool IsOlderThanSavepoint { get; set; }

    public bool HasContentOf(OutboxRow other) =>
        (row.Connection, row.Topic, row.Fingerprint) == (other.Connection, other.Topic, other.Fingerprint)
        && row.Body.AsSpan().SequenceEqual(other.Body);

    /// <summary>Makes a save warn when it stores this row. A commit no longer stores it by itself.</summary>
    public void Distrust()
    {
        if (SavedId is null && Doubt != Doubt.UndoneChanges) Doubt = Doubt.EndedTransaction;
    }

    /// <summary>A row that has shared a save with other changes belongs to these, because the context saves them again too.</summary>
    public void LoseTransaction(bool hasUndoneChanges)
    {
        if (SavedId is not null) Doubt = Doubt.FailedSave;
        else if (Doubt == Doubt.None) Doubt = hasUndoneChanges ? Doubt.UndoneChanges : Doubt.EndedTransaction;
        else if (Doubt == Doubt.FailedSave && hasUndoneChanges) Doubt = Doubt.EndedTransaction;
        (Transaction, Savepoints, SavedId) = (null, 0, null);
    }
}
