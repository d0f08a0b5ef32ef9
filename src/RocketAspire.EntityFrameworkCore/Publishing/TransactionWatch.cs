using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Reports the transactions and savepoints of a context.</summary>
internal sealed class TransactionWatch : IDbTransactionInterceptor
{
    public DbTransaction TransactionStarted(DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        if (eventData.Context is not { } db) return result;
        PublishedRows.Of(db)?.Enter(eventData.TransactionId);
        UncommittedSaves.Began(db);
        return result;
    }

    public ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionStarted(connection, eventData, result));

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        if (eventData.Context is not { } db) return result;
        PublishedRows.Of(db)?.Enter(eventData.TransactionId);
        UncommittedSaves.Began(db);
        UncommittedSaves.UsesForeign(db, eventData.TransactionId);
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionUsed(connection, eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (eventData.Context is not { } db) return;
        UncommittedSaves.Committed(db, eventData.TransactionId);
        PublishedRows.Of(db)?.Committed();
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    public void CreatedSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (eventData.Context is not { } db) return;
        UncommittedSaves.CreatedSavepoint(db);
    }

    public Task CreatedSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        CreatedSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    public void ReleasedSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (eventData.Context is not { } db) return;
        UncommittedSaves.ReleasedSavepoint(db);
        PublishedRows.Of(db)?.ReleasedSavepoint();
    }

    public Task ReleasedSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        ReleasedSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }
}
