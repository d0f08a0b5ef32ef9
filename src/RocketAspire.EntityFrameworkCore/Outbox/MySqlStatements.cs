using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Changes rows by their primary key on MySQL and MariaDB. These scan a small table instead of using the key, and the scan waits for the
/// row of each open transaction. So one slow request would stop the relay. EF has no hint for an index.
/// </summary>
internal static class MySqlStatements
{
    public static bool AreNeeded(DbContext db) => db.Database.ProviderName?.Contains("MySql", StringComparison.OrdinalIgnoreCase) == true;

    public static Task<int> DeleteAsync(DbContext db, IReadOnlyCollection<PendingMessage> messages, CancellationToken token)
    {
        var names = new SqlNames(db, typeof(OutboxRow));
        return RunAsync(db, names, $"DELETE r FROM {names.Table} r FORCE INDEX (PRIMARY)", [], messages, token);
    }

    public static Task<int> DeleteKeysAsync(DbContext db, List<string> ids, long expiredAtMs, CancellationToken token)
    {
        var names = new SqlNames(db, typeof(InboxRow));
        var sql = $"DELETE r FROM {names.Table} r FORCE INDEX (PRIMARY) WHERE {names.Column(nameof(InboxRow.ExpiresAtMs))} <= {{0}} "
            + $"AND {names.Column(nameof(InboxRow.Id))} IN ({Places(1, ids.Count)})";
        return db.Database.ExecuteSqlRawAsync(sql, [expiredAtMs, .. ids], token);
    }

    public static Task<int> HoldAsync(
        DbContext db, IReadOnlyCollection<PendingMessage> messages, (string Property, object Value)[] values, CancellationToken token)
    {
        var names = new SqlNames(db, typeof(OutboxRow));
        var update = $"UPDATE {names.Table} r FORCE INDEX (PRIMARY) "
            + $"SET {names.Column(nameof(OutboxRow.HeldKey))} = {names.Column(nameof(OutboxRow.KeyHash))}"
            + string.Concat(values.Select((one, i) => $", {names.Column(one.Property)} = {{{i}}}"));
        return RunAsync(db, names, update, [.. values.Select(static one => one.Value)], messages, token);
    }

    /// <summary>Ends a statement with the condition for these rows, and runs it. Each database understands this condition.</summary>
    public static Task<int> RunAsync(
        DbContext db, SqlNames names, string start, object[] values, IReadOnlyCollection<PendingMessage> messages, CancellationToken token)
    {
        var ids = string.Join(", ", messages.Select(static one => one.Id));
        var sql = $"{start} WHERE {names.Column(nameof(OutboxRow.Id))} IN ({ids}) "
            + $"AND {names.Column(nameof(OutboxRow.MessageId))} IN ({Places(values.Length, messages.Count)})";
        return db.Database.ExecuteSqlRawAsync(sql, [.. values, .. messages.Select(static one => one.MessageId)], token);
    }

    private static string Places(int first, int count) => string.Join(", ", Enumerable.Range(first, count).Select(static i => $"{{{i}}}"));
}
