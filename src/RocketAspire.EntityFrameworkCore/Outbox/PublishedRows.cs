using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Adds the rows of one context. Only its change tracker decides what is saved, so what a pooled context keeps here from an earlier request
/// causes at most a needless query.
/// </summary>
internal sealed class PublishedRows
{
    private static readonly ConditionalWeakTable<DbContext, PublishedRows> All = [];

    private readonly HashSet<OutboxTarget> _targets = [];
    private List<OutboxRow>? _leftovers;
    private Guid? _transaction;
    private bool _hasFailed;

    /// <summary>Null: the context has never published.</summary>
    public static PublishedRows? Of(DbContext? db) => db is not null && All.TryGetValue(db, out var rows) ? rows : null;

    /// <summary>
    /// Code that is repeated after a failed save or transaction adds its entities again without effect, because the context still tracks
    /// them. So its message replaces the equal one of the failed attempt, which has another id and would have an effect of its own.
    /// </summary>
    /// <param name="hasOwnId">The application has chosen the id, which then tells whether two messages are the same.</param>
    public static void Add(DbContext db, OutboxTarget target, OutboxRow row, bool hasOwnId)
    {
        var (rows, transaction) = (All.GetOrCreateValue(db), db.Database.CurrentTransaction?.TransactionId);
        if (rows._hasFailed || (rows._transaction is { } earlier && earlier != transaction))
            rows._leftovers = [.. db.ChangeTracker.Entries<OutboxRow>().Select(static entry => entry.Entity)];
        (rows._hasFailed, rows._transaction) = (false, transaction);
        if (!hasOwnId && rows._leftovers?.Find(left => AreEqual(left, row) && db.Entry(left).State == EntityState.Added) is { } replaced)
        {
            rows._leftovers.Remove(replaced);
            db.Entry(replaced).State = EntityState.Detached;
        }

        db.Add(row);
        rows._targets.Add(target);
    }

    public void SaveFailed() => _hasFailed = true;

    public void Saved() => (_leftovers, _transaction, _hasFailed) = (null, null, false);

    /// <summary>Returns the outboxes that have got rows since the last call.</summary>
    public OutboxTarget[] TakeTargets()
    {
        OutboxTarget[] taken = [.. _targets];
        _targets.Clear();
        return taken;
    }

    private static bool AreEqual(OutboxRow first, OutboxRow second) =>
        (first.Connection, first.Topic, first.Headers) == (second.Connection, second.Topic, second.Headers)
        && first.Body.AsSpan().SequenceEqual(second.Body);
}
