using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RocketAspire.EntityFrameworkCore.Tests.Laws;

/// <summary>Handles the events of a context after its next save, as many applications do.</summary>
internal sealed class DomainEvents : SaveChangesInterceptor
{
    private static readonly ConditionalWeakTable<DbContext, Action> Raised = [];

    public static void Raise(DbContext db, Action handle) =>
        Raised.AddOrUpdate(db, (Raised.TryGetValue(db, out var more) ? more : null) + handle);

    public static void Forget(DbContext db) => Raised.Remove(db);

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
