using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Tests.Laws;

/// <summary>Handles the event of a context before its next commit or after its next rollback to a savepoint, and doesn't save.</summary>
internal sealed class TransactionEvents : DbTransactionInterceptor
{
    private static readonly ConditionalWeakTable<DbContext, Action> Raised = [];

    public static void Raise(DbContext db, Action handle) => Raised.AddOrUpdate(db, handle);

    public override InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Handle(eventData);
        return result;
    }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));

    public override void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData) => Handle(eventData);

    private static void Handle(TransactionEventData eventData)
    {
        Raised.Remove(eventData.Context!, out var handle);
        handle?.Invoke();
    }
}
