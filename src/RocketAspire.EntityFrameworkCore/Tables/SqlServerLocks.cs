using Microsoft.EntityFrameworkCore;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>On SQL Server, a reader waits for each uncommitted row, unless it reads snapshots.</summary>
internal static class SqlServerLocks
{
    public const string Remedy = "run ALTER DATABASE CURRENT SET READ_COMMITTED_SNAPSHOT ON";

    public static async Task<bool> BlockReadersAsync(DbContext db, CancellationToken token) =>
        Providers.IsSqlServer(db) && !await db.Database
            .SqlQuery<bool>($"SELECT is_read_committed_snapshot_on AS [Value] FROM sys.databases WHERE name = DB_NAME()")
            .SingleAsync(token).ConfigureAwait(false);

    /// <summary>A pooled connection keeps the level of its last transaction, and that of a TransactionScope is serializable.</summary>
    /// <remarks>The connection stays open until the context is disposed.</remarks>
    public static async Task ResetIsolationAsync(DbContext db)
    {
        // The level belongs to the transaction of an application that calls the outbox inside a scope.
        if (!Providers.IsSqlServer(db) || System.Transactions.Transaction.Current is not null) return;
        await db.Database.OpenConnectionAsync().ConfigureAwait(false);
        await db.Database.ExecuteSqlRawAsync("SET TRANSACTION ISOLATION LEVEL READ COMMITTED").ConfigureAwait(false);
    }
}
