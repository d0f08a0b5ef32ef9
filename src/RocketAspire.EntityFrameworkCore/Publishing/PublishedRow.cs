using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>What a message announces, as far as the moment of its Publish tells.</summary>
internal enum Announced
{
    /// <summary>Changes that the next save stores with it, or something outside a transaction.</summary>
    Unknown,

    /// <summary>A statement of its transaction, because the context had no changes.</summary>
    Statement,

    /// <summary>An earlier save, because the context had no changes.</summary>
    EarlierSave,

    /// <summary>The save whose interceptor has published it.</summary>
    InterceptedSave,
}

/// <summary>Why an unsaved message may no longer match the stored data. Each value is worse than the one before it.</summary>
internal enum Doubt
{
    None,

    /// <summary>Its save has failed. The context still tracks the changes of that save.</summary>
    FailedSave,

    /// <summary>A strict outbox has seen a transaction begin, to which it doesn't belong.</summary>
    OtherTransaction,

    /// <summary>Its transaction has ended without a commit, and EF has written nothing in it.</summary>
    EndedTransaction,

    /// <summary>A rollback, a reload or a detachment has undone changes that it may announce.</summary>
    UndoneChanges,

    /// <summary>A rollback has undone the save that it announces, which EF won't repeat.</summary>
    UndoneSave,

    /// <summary>A rollback has removed it from the context.</summary>
    Withdrawn,
}

/// <summary>A message from its call of Publish until its commit.</summary>
/// <param name="target">Null: the context doesn't come from an application with an outbox.</param>
internal sealed class PublishedRow(OutboxTarget? target, OutboxRow row)
{
    public OutboxTarget? Target => target;

    public OutboxRow Row { get; private set; } = row;

    /// <summary>The context's step at its last Publish.</summary>
    public long Step { get; set; }

    /// <summary>The transaction of that call; null: there was none, or a rollback has undone that part of it.</summary>
    public WatchedTransaction? Transaction { get; set; }

    public Announced Announces { get; set; }

    public Doubt Doubt { get; set; }

    /// <summary>The execution strategy that ran its first Publish; null: none.</summary>
    public object? Strategy { get; init; }

    /// <summary>The number of failures between the last successful save and its first Publish.</summary>
    public int Failures { get; init; }

    /// <summary>Keeps what a warning names. The application may still hold the entity, so this doesn't change it.</summary>
    public void ForgetContent() => Row = new() { Connection = "", MessageId = Row.MessageId, Topic = Row.Topic, Headers = "", Body = [] };

    public void Distrust(Doubt doubt) => Doubt = doubt > Doubt ? doubt : Doubt;
}
