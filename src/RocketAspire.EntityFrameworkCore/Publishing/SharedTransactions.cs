using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Tells the guards of a transaction what other contexts do in it.</summary>
/// <remarks>Npgsql uses one object for all transactions of a pooled connection, so guards must not outlive their transaction.</remarks>
internal static class SharedTransactions
{
    private static readonly ConditionalWeakTable<DbTransaction, Shared> Open = [];

    public static void Add(CommitGuard guard)
    {
        var transaction = guard.Context.Database.CurrentTransaction!.GetDbTransaction();
        var shared = Find(transaction) ?? new(transaction.Connection, OwnerId: null, []);
        shared.Guards.Add(guard);
        Open.AddOrUpdate(transaction, shared);
    }

    /// <summary>Takes the events of all contexts, also of those without an outbox.</summary>
    /// <exception cref="InvalidOperationException">The commit would lack a message of another context.</exception>
    public static void Follow(TransactionEventData data, DbContext db)
    {
        var (what, transaction) = (data.EventId, data.Transaction);
        if (what == RelationalEventId.TransactionStarted)
        {
            Open.AddOrUpdate(transaction, new(transaction.Connection, data.TransactionId, []));
            return;
        }

        if (!Open.TryGetValue(transaction, out var shared)) return;
        if (Ends(data, shared)) Open.Remove(transaction);
        else if (what == RelationalEventId.CreatedTransactionSavepoint) Others().ForEach(static one => one.CreatedSavepoint());
        else if (what == RelationalEventId.RolledBackToTransactionSavepoint) Others().ForEach(static one => one.RolledBackToSavepoint());
        else if (what == RelationalEventId.TransactionCommitting) Others().ForEach(ThrowRefusal);

        List<CommitGuard> Others() => Find(transaction)?.Guards.FindAll(guard => guard.Context != db) ?? [];
    }

    private static bool Ends(TransactionEventData data, Shared shared)
    {
        // A disposal can come when the next transaction has begun.
        if (data.EventId == RelationalEventId.TransactionDisposed) return data.TransactionId == shared.OwnerId;
        return data.EventId == RelationalEventId.TransactionCommitted || data.EventId == RelationalEventId.TransactionRolledBack;
    }

    private static Shared? Find(DbTransaction transaction)
    {
        if (!Open.TryGetValue(transaction, out var shared) || shared.Connection != transaction.Connection) return null;
        // No event may report the end of a transaction that the application has begun outside of EF.
        if (shared.OwnerId is null) shared.Guards.RemoveAll(static guard => guard.HasContextLeft);
        return shared;
    }

    private static void ThrowRefusal(CommitGuard guard)
    {
        if (guard.FindRefusal() is { } refusal) throw refusal;
    }

    /// <param name="OwnerId">The id that the transaction has in the context that has begun it; null: none has.</param>
    private sealed record Shared(DbConnection? Connection, Guid? OwnerId, List<CommitGuard> Guards);
}
