using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>A key that the inbox has inserted in the context's current transaction, and what has happened there since.</summary>
/// <remarks>
/// A handler may catch an error that has ended the transaction. So the inbox reads its key before each save or, on PostgreSQL, before a
/// commit whose last save writes nothing.
/// </remarks>
internal sealed class OpenKey(DbContext db, InboxRow row, string messageId)
{
    /// <summary>Null with EF's in-memory provider, where the inbox stores the key after the handler.</summary>
    public IDbContextTransaction? Transaction { get; } = db.Database.CurrentTransaction;

    public HandlerAttempts Attempts { get; } = new();

    /// <summary>Set when the transaction must not commit, whatever a middleware makes of this exception.</summary>
    public InvalidOperationException? Refusal { get; private set; }

    /// <summary>After a deadlock, MySQL rolls back and then commits each further statement. PostgreSQL refuses these statements.</summary>
    private bool CanEndUnnoticed => Transaction is not null && !Providers.IsPostgreSql(db);

    /// <summary>Empty after a rollback. The time tells this key from the one that another instance has committed since.</summary>
    private IQueryable<InboxRow> Stored
    {
        get
        {
            var (id, handledAtMs) = (row.Id, row.HandledAtMs);
            return db.Rows<InboxRow>().Where(stored => stored.Id == id && stored.HandledAtMs == handledAtMs);
        }
    }

    public void CheckBeforeSave()
    {
        if (db.Database.CurrentTransaction != Transaction || (CanEndUnnoticed && !Stored.Any())) throw Ended();
    }

    public async Task CheckBeforeSaveAsync(CancellationToken token)
    {
        if (db.Database.CurrentTransaction != Transaction) throw Ended();
        if (CanEndUnnoticed && !await Stored.AnyAsync(token).ConfigureAwait(false)) throw Ended();
    }

    /// <summary>PostgreSQL answers the commit of a failed transaction with success. Any statement before it reveals the failure.</summary>
    public async Task CheckBeforeCommitAsync(CancellationToken token)
    {
        if (Providers.IsPostgreSql(db) && !await Stored.AnyAsync(token).ConfigureAwait(false)) throw Ended();
    }

    public InvalidOperationException Ended() => new(
        $"the handler of message {messageId} has committed or rolled back the inbox's transaction, or has caught an error that ended it: "
        + "leave the commit to the inbox, and return a result other than Success to roll back");

    public InvalidOperationException RefuseRepetition() => Refusal ??= new(
        $"a middleware repeats the handler of message {messageId} inside the inbox's transaction, which still has the changes of the "
        + "earlier attempt: add this middleware before UseInbox, or leave retries to the broker");
}
