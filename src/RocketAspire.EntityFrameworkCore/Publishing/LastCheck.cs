using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Checks the messages before a save, and saves them before a commit or a savepoint.</summary>
internal sealed class LastCheck : SaveChangesInterceptor, IDbTransactionInterceptor, IDbCommandInterceptor
{
    public static void Save(IEnumerable<DbContext>? saves)
    {
        foreach (var db in saves ?? []) db.SaveChanges();
    }

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (eventData.Context is { } db) WatchedContext.Of(db).Saving();
        return result;
    }

    public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (eventData.Context is { } db) await WatchedContext.Of(db).SavingAsync(isAsync: true, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public override void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        if (eventData is { Context: { } db, Exception: DbUpdateException error } && ContextSource.WhyTableIsMissing(db, error) is { } why)
            throw new DbUpdateException(why, error.InnerException, error.Entries);
    }

    public override Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        var watched = WatchedContext.Find(eventData.Context);
        Save(watched?.SavesBeforeCommit());
        watched?.AnnounceCommit();
        return result;
    }

    public async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
    {
        var watched = WatchedContext.Find(eventData.Context);
        await SaveAsync(watched?.SavesBeforeCommit(), result, cancellationToken).ConfigureAwait(false);
        watched?.AnnounceCommit();
        return result;
    }

    public InterceptionResult CreatingSavepoint(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Save(WatchedContext.Of(eventData.Context!).SavesBeforeSavepoint());
        return result;
    }

    public ValueTask<InterceptionResult> CreatingSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken) =>
        SaveAsync(WatchedContext.Of(eventData.Context!).SavesBeforeSavepoint(), result, cancellationToken);

    /// <summary>EF raises no event when a TransactionScope begins, so a statement may be its only sign.</summary>
    public int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result)
    {
        if (eventData is not { Context: { } db, CommandSource: not CommandSource.SaveChanges }) return result;
        if (WatchedContext.TransactionIdOf(db) is { } id) WatchedContext.Of(db).Enter(id);
        return result;
    }

    public ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken) =>
        new(NonQueryExecuted(command, eventData, result));

    private static async ValueTask<InterceptionResult> SaveAsync(
        IEnumerable<DbContext>? saves, InterceptionResult result, CancellationToken token)
    {
        foreach (var db in saves ?? []) await db.SaveChangesAsync(token).ConfigureAwait(false);
        return result;
    }
}
