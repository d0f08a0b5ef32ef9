using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Leads from a context to its outboxes, and wakes their relays after a commit.</summary>
internal sealed class OutboxInterceptor(OutboxTarget[] targets) : SaveChangesInterceptor, IDbTransactionInterceptor
{
    /// <exception cref="InvalidOperationException">The context has no outbox, or its model lacks the tables.</exception>
    public static OutboxInterceptor Of(DbContext db)
    {
        ArgumentNullException.ThrowIfNull(db);
        ContextSource.CheckModel(db);
        var added = db.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors;
        var name = db.GetType().Name;
        return added?.OfType<OutboxInterceptor>().FirstOrDefault() ?? throw new InvalidOperationException(
            $"this {name} has no outbox: call builder.AddRocketMQOutbox<{name}>(\"CONNECTION\"), take the context from the application's "
            + $"services, and let its constructor accept DbContextOptions<{name}>");
    }

    /// <param name="connection">Null: the outbox without a key, or else the only one.</param>
    /// <exception cref="InvalidOperationException">There is no such outbox.</exception>
    public OutboxTarget Find(string? connection)
    {
        var found = connection is not null
            ? Array.Find(targets, target => target.Connection.Equals(connection, StringComparison.OrdinalIgnoreCase))
            : targets is [var only] ? only : Array.Find(targets, static target => target.Key is null);
        return found ?? throw new InvalidOperationException(
            $"{targets[0].Contexts.Name} has no {(connection is null ? "default outbox" : $"outbox for {connection}")}: call PublishTo "
            + $"with one of {string.Join(", ", targets.Select(static target => target.Connection))}");
    }

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        if (eventData.Context is not { } db) return result;
        if (result > 0) UncommittedSaves.Saved(db);
        if (PublishedRows.Of(db) is not { } rows) return result;
        rows.Saved(db);
        if (db.Database.CurrentTransaction is not null || rows.TakeTargets() is not { Length: > 0 } waiting) return result;
        if (PublishedRows.AmbientOf(db) is not { } ambient) Wake(waiting);
        else ambient.TransactionCompleted += (_, _) => Wake(waiting);
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public override InterceptionResult ThrowingConcurrencyException(ConcurrencyExceptionEventData eventData, InterceptionResult result)
    {
        PublishedRows.Of(eventData.Context)?.SaveFailed();
        return result;
    }

    public override ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
        new(ThrowingConcurrencyException(eventData, result));

    public override void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        PublishedRows.Of(eventData.Context)?.SaveFailed();
        if (eventData is { Context: { } db, Exception: DbUpdateException error } && ContextSource.WhyTableIsMissing(db, error) is { } why)
            throw new DbUpdateException(why, error.InnerException, error.Entries);
    }

    public override Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    public override void SaveChangesCanceled(DbContextEventData eventData) => PublishedRows.Of(eventData.Context)?.SaveFailed();

    public override Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesCanceled(eventData);
        return Task.CompletedTask;
    }

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        if (eventData.Context is { } db) UncommittedSaves.UsesForeign(db, eventData.TransactionId);
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionUsed(connection, eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (eventData.Context is { } db) UncommittedSaves.Committed(db, eventData.TransactionId);
        Wake(PublishedRows.Of(eventData.Context)?.TakeTargets() ?? []);
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    public void CreatedSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (eventData.Context is { } db) UncommittedSaves.CreatedSavepoint(db);
    }

    public Task CreatedSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        CreatedSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    public void ReleasedSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (eventData.Context is { } db) UncommittedSaves.LeftSavepoint(db, isRolledBack: false);
    }

    public Task ReleasedSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        ReleasedSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    public void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (eventData.Context is { } db) UncommittedSaves.LeftSavepoint(db, isRolledBack: true);
    }

    public Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        RolledBackToSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    private static void Wake(OutboxTarget[] waiting)
    {
        foreach (var target in waiting) target.Signal.Set();
    }
}
