using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <remarks>
/// For batches and on other databases than PostgreSQL, it reads the keys, inserts the missing ones, and reads again after a failure.
/// </remarks>
internal static class InboxKeys
{
    public const int BatchRows = 1000;

    /// <summary>Returns 128 bits of a hash. A group's name contains no space.</summary>
    public static string IdOf(string group, string key) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{group} {key}")).AsSpan(0, 16));

    /// <param name="expiredAtMs">Keys that expire later stay.</param>
    public static async Task<int> DeleteAsync(DbContext db, List<string> ids, CancellationToken token, long expiredAtMs = long.MaxValue)
    {
        if (ids.Count == 0) return 0;
        if (MySqlStatements.AreNeeded(db)) return await MySqlStatements.DeleteKeysAsync(db, ids, expiredAtMs, token).ConfigureAwait(false);
        var keys = db.Rows<InboxRow>().Where(row => ids.Contains(row.Id) && row.ExpiresAtMs <= expiredAtMs);
        if (!Providers.IsInMemory(db)) return await keys.ChangeAsync(rows => rows.ExecuteDeleteAsync(token), token).ConfigureAwait(false);
        db.RemoveRange(await keys.ToListAsync(token).ConfigureAwait(false));
        return await db.SaveChangesAsync(token).ConfigureAwait(false);
    }

    /// <summary>
    /// Begins a transaction and inserts the keys that the table lacks, which it returns. The primary key makes a second transaction with
    /// the same key wait for the result of the first. With EF's in-memory provider, it only returns the keys.
    /// </summary>
    public static async Task<List<InboxRow>> BeginAsync(DbContext db, List<InboxRow> rows, CancellationToken token)
    {
        // PostgreSQL checks and inserts in one statement, which saves one of the four round trips of a message.
        if (rows is [var row] && Providers.IsPostgreSql(db) && !RowInsert.NeedsSave<InboxRow>(db))
        {
            await db.Database.BeginTransactionAsync(token).ConfigureAwait(false);
            var isNew = await RowInsert.UnlessKnownAsync(db, row, token).ConfigureAwait(false);
            return isNew ? rows : [];
        }

        // Outside of the transaction, because MySQL would fix the handler's snapshot at this query.
        var fresh = await UnknownAsync(db, rows, token).ConfigureAwait(false);
        while (fresh.Count > 0 && !Providers.IsInMemory(db))
        {
            var transaction = await db.Database.BeginTransactionAsync(token).ConfigureAwait(false);
            try
            {
                // In the order of the keys, two batches don't deadlock.
                await RowInsert.RunAsync(db, fresh.OrderBy(static one => one.Id, StringComparer.Ordinal), token).ConfigureAwait(false);
                break;
            }
            catch (Exception e) when (RowInsert.MayBeDuplicate(e))
            {
                await transaction.DisposeAsync().ConfigureAwait(false);
                var left = await UnknownAsync(db, fresh, token).ConfigureAwait(false);
                if (left.Count == fresh.Count) throw;
                fresh = left;
            }
        }

        return fresh;
    }

    private static async Task<List<InboxRow>> UnknownAsync(DbContext db, List<InboxRow> rows, CancellationToken token)
    {
        var ids = rows.ConvertAll(static row => row.Id);
        var known = await db.Rows<InboxRow>().Where(row => ids.Contains(row.Id)).Select(static row => row.Id).ToListAsync(token)
            .ConfigureAwait(false);
        return [.. rows.ExceptBy(known, static row => row.Id)];
    }
}
