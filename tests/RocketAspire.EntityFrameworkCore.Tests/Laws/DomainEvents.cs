using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Tests.Laws;

/// <summary>Handles the events of a context before or after its next save, as many applications do.</summary>
internal sealed class DomainEvents : SaveChangesInterceptor
{
    private static readonly ConditionalWeakTable<DbContext, Action> Raised = [];
    private static readonly ConditionalWeakTable<DbContext, Action> RaisedEarly = [];

    public static void Raise(DbContext db, Action handle) =>
        Raised.AddOrUpdate(db, (Raised.TryGetValue(db, out var more) ? more : null) + handle);

    public static void RaiseBeforeSave(DbContext db, Action handle) =>
        RaisedEarly.AddOrUpdate(db, (RaisedEarly.TryGetValue(db, out var more) ? more : null) + handle);

    public static void Forget(DbContext db)
    {
        Raised.Remove(db);
        RaisedEarly.Remove(db);
    }

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        RaisedEarly.Remove(eventData.Context!, out var handle);
        handle?.Invoke();
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        Raised.Remove(eventData.Context!, out var handle);
        handle?.Invoke();
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));
}
