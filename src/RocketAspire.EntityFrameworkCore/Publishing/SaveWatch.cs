using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Reports the saves of a context, and its other writes, such as those of ExecuteUpdate.</summary>
internal sealed class SaveWatch : SaveChangesInterceptor, IDbCommandInterceptor
{
    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (eventData.Context is not { } db) return result;
        PublishedRows.Of(db)?.Saving();
        UncommittedSaves.Saving(db);
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        if (eventData.Context is not { } db) return result;
        UncommittedSaves.SaveEnded(db);
        if (result > 0) UncommittedSaves.Saved(db);
        PublishedRows.Of(db)?.Saved();
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public override InterceptionResult ThrowingConcurrencyException(ConcurrencyExceptionEventData eventData, InterceptionResult result)
    {
        if (eventData.Context is not { } db) return result;
        PublishedRows.Of(db)?.SaveFailed();
        // EF reports the end of such a save only by this event.
        db.SaveChangesFailed -= EndSave;
        db.SaveChangesFailed += EndSave;
        return result;
    }

    public override ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
        new(ThrowingConcurrencyException(eventData, result));

    public override void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        SaveChangesCanceled(eventData);
        if (eventData is { Context: { } db, Exception: DbUpdateException error } && ContextSource.WhyTableIsMissing(db, error) is { } why)
            throw new DbUpdateException(why, error.InnerException, error.Entries);
    }

    public override Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    public override void SaveChangesCanceled(DbContextEventData eventData)
    {
        if (eventData.Context is not { } db) return;
        UncommittedSaves.SaveEnded(db);
        PublishedRows.Of(db)?.SaveFailed();
    }

    public override Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesCanceled(eventData);
        return Task.CompletedTask;
    }

    public int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result)
    {
        if (eventData is not { Context: { } db, CommandSource: not CommandSource.SaveChanges }) return result;
        if (UncommittedSaves.TransactionOf(db) is not { } transaction) return result;
        PublishedRows.Of(db)?.Wrote(transaction);
        UncommittedSaves.Wrote(db, transaction);
        return result;
    }

    public ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(NonQueryExecuted(command, eventData, result));

    private static void EndSave(object? db, SaveChangesFailedEventArgs failure) => UncommittedSaves.SaveEnded((DbContext)db!);
}
