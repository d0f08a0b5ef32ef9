using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>The statements on the inbox's table.</summary>
internal static class InboxKeys
{
    public const int BatchRows = 1000;

    /// <summary>Returns 128 bits of a hash. A group's name contains no space.</summary>
    public static string IdOf(string group, string key) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{group} {key}")).AsSpan(0, 16));

    public static bool IsPostgreSql(DbContext db) => db.Database.ProviderName == "Npgsql.EntityFrameworkCore.PostgreSQL";

    /// <param name="expiredAtMs">Keys that expire later stay.</param>
    public static Task<int> DeleteAsync(DbContext db, List<string> ids, CancellationToken token, long expiredAtMs = long.MaxValue) =>
        ids.Count == 0 ? Task.FromResult(0)
        : MySqlStatements.AreNeeded(db) ? MySqlStatements.DeleteKeysAsync(db, ids, expiredAtMs, token)
        : db.Set<InboxRow>().Where(row => ids.Contains(row.Id) && row.ExpiresAtMs <= expiredAtMs).ExecuteDeleteAsync(token);

    /// <summary>
    /// Begins a transaction and inserts the keys that the table lacks, which it returns. The primary key makes a second transaction with
    /// the same key wait for the result of the first.
    /// </summary>
    public static async Task<List<InboxRow>> BeginAsync(DbContext db, List<InboxRow> rows, CancellationToken token)
    {
        if (rows is [var row] && IsPostgreSql(db))
        {
            await db.Database.BeginTransactionAsync(token).ConfigureAwait(false);
            object[] values = [row.Id, row.ConsumerGroup, row.MessageKey, row.HandledAtMs, row.ExpiresAtMs];
            var insert = db.Model.GetOrAddRuntimeAnnotationValue("RocketMQ:InboxInsert", static db => InsertUnlessKnown(db!), db);
            return await db.Database.ExecuteSqlRawAsync(insert, values, token).ConfigureAwait(false) > 0 ? rows : [];
        }

        // Outside of the transaction, because MySQL would fix the handler's snapshot at this query.
        var fresh = await UnknownAsync(db, rows, token).ConfigureAwait(false);
        while (fresh.Count > 0)
        {
            await db.Database.BeginTransactionAsync(token).ConfigureAwait(false);
            try
            {
                // EF inserts in the order of the keys, so two batches don't deadlock.
                db.AddRange(fresh);
                await db.SaveChangesAsync(token).ConfigureAwait(false);
                break;
            }
            catch (DbUpdateException)
            {
                // Providers report a duplicate key differently, so the table decides whether this was one.
                await db.Database.CurrentTransaction!.DisposeAsync().ConfigureAwait(false);
                var left = await UnknownAsync(db, fresh, token).ConfigureAwait(false);
                if (left.Count == fresh.Count) throw;
                foreach (var failed in fresh) db.Entry(failed).State = EntityState.Detached;
                fresh = left;
            }
        }

        // An outer middleware may repeat the call with this context.
        foreach (var saved in fresh) db.Entry(saved).State = EntityState.Detached;
        return fresh;
    }

    private static async Task<List<InboxRow>> UnknownAsync(DbContext db, List<InboxRow> rows, CancellationToken token)
    {
        var ids = rows.ConvertAll(static row => row.Id);
        var known = await db.Set<InboxRow>().Where(row => ids.Contains(row.Id)).Select(static row => row.Id).ToListAsync(token)
            .ConfigureAwait(false);
        return [.. rows.ExceptBy(known, static row => row.Id)];
    }

    /// <summary>PostgreSQL checks and inserts in one statement, which saves one of the four round trips of a message.</summary>
    private static string InsertUnlessKnown(DbContext db)
    {
        var names = new SqlNames(db, typeof(InboxRow));
        string[] properties =
        [
            nameof(InboxRow.Id), nameof(InboxRow.ConsumerGroup), nameof(InboxRow.MessageKey), nameof(InboxRow.HandledAtMs),
            nameof(InboxRow.ExpiresAtMs),
        ];
        return $"INSERT INTO {names.Table} ({string.Join(", ", properties.Select(names.Column))}) "
            + "VALUES ({0}, {1}, {2}, {3}, {4}) ON CONFLICT DO NOTHING";
    }
}
