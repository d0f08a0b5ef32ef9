using System.Runtime.CompilerServices;
using System.Transactions;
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
    private object? _transaction;
    private OutboxRow? _last;
    private bool _hasFailed;

    /// <summary>Null: the context has never published.</summary>
    public static PublishedRows? Of(DbContext? db) => db is not null && All.TryGetValue(db, out var rows) ? rows : null;

    /// <summary>
    /// Code that is repeated after a failed save or transaction adds its entities again without effect, because the context still tracks
    /// them. So the equal message of the failed attempt stands for the new one, which would have another id and an effect of its own.
    /// </summary>
    /// <returns>The id of the message that the context will save.</returns>
    public static string Add(DbContext db, OutboxTarget target, OutboxRow row)
    {
        UncommittedSaves.ThrowIfLost(db);
        var (rows, transaction) = (All.GetOrCreateValue(db), TransactionOf(db));
        if (rows._hasFailed || (rows._transaction is { } earlier && !earlier.Equals(transaction)))
            rows._leftovers = [.. db.ChangeTracker.Entries<OutboxRow>().Select(static entry => entry.Entity)];
        (rows._hasFailed, rows._transaction) = (false, transaction);
        rows._targets.Add(target);
        if (rows._leftovers?.Find(left => AreEqual(left, row) && db.Entry(left).State == EntityState.Added) is { } kept)
        {
            rows._leftovers.Remove(kept);
            row = kept;
        }
        else
        {
            db.Add(row);
        }

        rows._last = row;
        return row.MessageId;
    }

    /// <summary>Returns the transaction of a TransactionScope, or the one in which the application has enlisted the context.</summary>
    public static Transaction? AmbientOf(DbContext db) => db.Database.GetEnlistedTransaction() ?? Transaction.Current;

    /// <summary>Returns a value that names the context's current transaction; null without one.</summary>
    public static object? TransactionOf(DbContext db) => (object?)db.Database.CurrentTransaction?.TransactionId ?? AmbientOf(db);

    public void SaveFailed() => _hasFailed = true;

    public void Saved(DbContext db)
    {
        _hasFailed = false;
        // A save that doesn't accept its changes leaves the rows for a repetition of the transaction.
        if (_transaction is not null && _last is not null && db.Entry(_last).State == EntityState.Added) return;
        (_leftovers, _transaction, _last) = (null, null, null);
    }

    /// <summary>Returns the outboxes that have got rows since the last call.</summary>
    public OutboxTarget[] TakeTargets()
    {
        OutboxTarget[] taken = [.. _targets];
        _targets.Clear();
        return taken;
    }

    private static bool AreEqual(OutboxRow first, OutboxRow second) =>
        first.Fingerprint is not null
        && (first.Connection, first.Topic, first.Fingerprint) == (second.Connection, second.Topic, second.Fingerprint)
        && first.Body.AsSpan().SequenceEqual(second.Body);
}
