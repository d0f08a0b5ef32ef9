using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Keeps a running handler from storing the key without its effect, or an effect without the key.</summary>
internal sealed class InboxGuard : SaveChangesInterceptor, IDbTransactionInterceptor
{
    private static readonly ConcurrentDictionary<DbContext, OpenKey> Handling = new(ReferenceEqualityComparer.Instance);

    public static void Enter(DbContext db, OpenKey key) => Handling[db] = key;

    public static void Leave(DbContext db) => Handling.TryRemove(db, out _);

    /// <summary>Null: no handler is running in a transaction of this context.</summary>
    public static OpenKey? KeyOf(DbContext? db) => db is null ? null : Handling.GetValueOrDefault(db);

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        KeyOf(eventData.Context)?.CheckBeforeSave();
        return result;
    }

    public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (KeyOf(eventData.Context) is { } key) await key.CheckBeforeSaveAsync(cancellationToken).ConfigureAwait(false);
        return result;
    }

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result) =>
        KeyOf(eventData.Context) is { } key ? throw key.Ended() : result;

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));
}
