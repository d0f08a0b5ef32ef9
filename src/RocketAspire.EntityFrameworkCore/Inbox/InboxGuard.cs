using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Keeps a running handler from storing the key without its effect, or an effect without the key.</summary>
internal sealed class InboxGuard : SaveChangesInterceptor, IDbTransactionInterceptor
{
    private static readonly ConcurrentDictionary<DbContext, OpenKey> Handling = new(ReferenceEqualityComparer.Instance);

    public static void Enter(DbContext db, OpenKey key) => Handling[db] = key;

    public static void Leave(DbContext db) => Handling.TryRemove(db, out _);

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result) =>
        KeyOf(eventData) is { } key && (key.HasEnded || (key.CanEndUnnoticed && !key.Stored.Any())) ? throw key.Ended() : result;

    public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (KeyOf(eventData) is { } key) await key.CheckBeforeSaveAsync(cancellationToken).ConfigureAwait(false);
        return result;
    }

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result) =>
        KeyOf(eventData) is { } key ? throw key.Ended() : result;

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));

    private static OpenKey? KeyOf(DbContextEventData eventData) => eventData.Context is { } db ? Handling.GetValueOrDefault(db) : null;
}

/// <summary>A key that the inbox has inserted in the context's current transaction.</summary>
internal sealed class OpenKey(DbContext db, InboxRow row, string messageId)
{
    public IDbContextTransaction Transaction { get; } = db.Database.CurrentTransaction!;

    public bool HasEnded => db.Database.CurrentTransaction != Transaction;

    /// <summary>After a deadlock, MySQL rolls back and then commits each further statement. PostgreSQL refuses these statements.</summary>
    public bool CanEndUnnoticed => !InboxKeys.IsPostgreSql(db);

    /// <summary>Empty after a rollback. The time tells this key from the one that another instance has committed since.</summary>
    public IQueryable<InboxRow> Stored
    {
        get
        {
            var (id, handledAtMs) = (row.Id, row.HandledAtMs);
            return db.Set<InboxRow>().Where(stored => stored.Id == id && stored.HandledAtMs == handledAtMs);
        }
    }

    public async Task CheckBeforeSaveAsync(CancellationToken token)
    {
        if (HasEnded || (CanEndUnnoticed && !await Stored.AnyAsync(token).ConfigureAwait(false))) throw Ended();
    }

    public InvalidOperationException Ended() => new(
        $"the handler of message {messageId} has committed or rolled back the inbox's transaction, or has caught an error that ended it: "
        + "leave the commit to the inbox, and return a result other than Success to roll back");
}
