using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Publishing.Strict;

/// <summary>
/// Lets a context stop a commit that it doesn't make: that of a TransactionScope, or of a context whose transaction it shares. A guard
/// returns the exception for the commit, or null. It may run after its context is disposed.
/// </summary>
internal static class CommitGuards
{
    private static readonly ConditionalWeakTable<DbTransaction, Guarded> Begun = [];

    /// <summary>This option runs the guard before the first phase. Another would force the database into a two-phase commit.</summary>
    public static void Add(Transaction scope, Func<Exception?> guard) =>
        scope.EnlistVolatile(new Vote(guard), EnlistmentOptions.EnlistDuringPrepareRequired);

    public static void Add(DbTransaction shared, Func<Exception?> guard)
    {
        if (Begun.TryGetValue(shared, out var begun)) begun.Guards.Add(guard);
    }

    /// <summary>Takes the events of all contexts, also of those without an outbox.</summary>
    public static void Follow(TransactionEventData data)
    {
        if (data.EventId == RelationalEventId.TransactionStarted) Begun.AddOrUpdate(data.Transaction, new(data.TransactionId, []));
        // Npgsql uses one object for all transactions of a connection.
        if (!Begun.TryGetValue(data.Transaction, out var begun) || begun.Id != data.TransactionId) return;
        if (data.EventId == RelationalEventId.TransactionDisposed) Begun.Remove(data.Transaction);
        if (data.EventId != RelationalEventId.TransactionCommitting) return;
        foreach (var guard in begun.Guards)
        {
            if (guard() is { } refusal) throw refusal;
        }
    }

    private sealed record Guarded(Guid Id, List<Func<Exception?>> Guards);

    private sealed class Vote(Func<Exception?> guard) : IEnlistmentNotification
    {
        public void Prepare(PreparingEnlistment preparingEnlistment)
        {
            if (guard() is { } refusal) preparingEnlistment.ForceRollback(refusal);
            else preparingEnlistment.Done();
        }

        public void Commit(Enlistment enlistment) => enlistment.Done();

        public void Rollback(Enlistment enlistment) => enlistment.Done();

        public void InDoubt(Enlistment enlistment) => enlistment.Done();
    }
}
