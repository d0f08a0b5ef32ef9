using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Why an unsaved message may no longer match the stored data. Each value is worse than the one before it.</summary>
internal enum Doubt
{
    None,

    /// <summary>Its save has failed. The context still tracks the changes of that save.</summary>
    FailedSave,

    /// <summary>A transaction has begun to which it doesn't belong.</summary>
    OtherTransaction,

    /// <summary>The end of its transaction has undone changes that it may announce.</summary>
    UndoneChanges,

    /// <summary>A rollback has removed it from the context.</summary>
    Withdrawn,
}

/// <summary>A message from its call of Publish until its commit.</summary>
/// <param name="target">Null: the context doesn't come from an application with an outbox.</param>
internal sealed class PublishedRow(OutboxTarget? target, OutboxRow row)
{
    public OutboxTarget? Target => target;

    public OutboxRow Row { get; private set; } = row;

    /// <summary>The transaction of its Publish; null: there was none, or a rollback has undone that part of it.</summary>
    public WatchedTransaction? Transaction { get; set; }

    /// <summary>Whether it may announce an earlier save or statement, and not changes that the next save stores with it.</summary>
    public bool FollowsWrite { get; set; }

    public Doubt Doubt { get; set; }

    /// <summary>Keeps what a warning names. The application may still hold the entity, so this doesn't change it.</summary>
    public void ForgetContent() => Row = new() { Connection = "", MessageId = Row.MessageId, Topic = Row.Topic, Headers = "", Body = [] };

    public void Distrust(Doubt doubt) => Doubt = doubt > Doubt ? doubt : Doubt;
}
