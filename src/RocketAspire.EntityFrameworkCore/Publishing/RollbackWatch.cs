using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Reports the rollbacks of a context, which withdraw its messages.</summary>
internal sealed class RollbackWatch : IDbTransactionInterceptor
{
    public void TransactionRolledBack(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (eventData.Context is not { } db) return;
        PublishedRows.Of(db)?.RolledBack(eventData.TransactionId);
    }

    public Task TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionRolledBack(transaction, eventData);
        return Task.CompletedTask;
    }

    public void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (eventData.Context is not { } db) return;
        UncommittedSaves.RolledBackToSavepoint(db);
        PublishedRows.Of(db)?.RolledBackToSavepoint();
    }

    public Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        RolledBackToSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }
}
