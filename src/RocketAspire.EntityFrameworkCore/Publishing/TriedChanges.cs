using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Logging;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Remembers what a context's last save has left in the change tracker, after a failure or after SaveChanges(false).</summary>
internal static class TriedChanges
{
    private static readonly ConditionalWeakTable<DbContext, LastSave> Saves = [];

    public static void Follow(EventId what, DbContext db)
    {
        if (what == CoreEventId.SaveChangesStarting && db.Model.FindEntityType(typeof(InboxRow)) is not null)
        {
            Saves.AddOrUpdate(db, new(db.ContextId.Lease, Left: null));
            db.SaveChangesFailed -= OnFailed;
            db.SaveChangesFailed += OnFailed;
        }
        else if (what == CoreEventId.SaveChangesCompleted && Saves.TryGetValue(db, out _))
        {
            if (new TrackedChanges(db).AreAccepted()) Saves.Remove(db);
            else RememberLeft(db);
        }
        else if (what == CoreEventId.SaveChangesCanceled && Saves.TryGetValue(db, out _))
        {
            RememberLeft(db);
        }
    }

    /// <summary>Whether the context has a change that no save has tried to store.</summary>
    public static bool HasOthers(DbContext db)
    {
        WatchedContext.Find(db)?.ForgetRolledBack();
        if (!db.ChangeTracker.HasChanges()) return false;
        if (!Saves.TryGetValue(db, out var last) || last.Lease != db.ContextId.Lease) return true;
        return last.Left is { } left && !new TrackedChanges(db).Detected().All(left.Contains);
    }

    private static void OnFailed(object? db, SaveChangesFailedEventArgs failure) => RememberLeft((DbContext)db!);

    private static void RememberLeft(DbContext db) =>
        Saves.AddOrUpdate(db, new(db.ContextId.Lease, new(new TrackedChanges(db).Detected())));

    /// <param name="Left">Null: EF hasn't reported the end of the save, as after the exception of an interceptor.</param>
    private sealed record LastSave(int Lease, FailedChanges? Left);
}
