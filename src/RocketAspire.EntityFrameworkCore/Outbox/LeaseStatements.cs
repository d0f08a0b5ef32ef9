using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Takes and releases a lease. At a low load each message needs both, and EF can't compile an update.</summary>
internal sealed class LeaseStatements
{
    private readonly string _take;
    private readonly string _release;

    private LeaseStatements(DbContext db)
    {
        var names = new SqlNames(db, typeof(OutboxLeaseRow));
        var connection = names.Column(nameof(OutboxLeaseRow.Connection));
        var owner = names.Column(nameof(OutboxLeaseRow.Owner));
        var version = names.Column(nameof(OutboxLeaseRow.Version));
        _take = $"UPDATE {names.Table} SET {owner} = {{1}}, {version} = {version} + 1 "
            + $"WHERE {connection} = {{0}} AND ({owner} IS NULL OR {owner} = {{1}} OR {version} = {{2}})";
        // The take needn't wait for the disk. A crash of the database that undoes it also fails the deletion of the sent rows.
        if (Providers.IsPostgreSql(db)) _take += " RETURNING set_config('synchronous_commit', 'off', true)";
        _release = $"UPDATE {names.Table} SET {owner} = NULL WHERE {connection} = {{0}} AND {owner} = {{1}}";
    }

    /// <param name="expired">The version in which the lease of another relay may be taken.</param>
    public static Task<int> TakeAsync(DbContext db, string connection, string owner, long expired, CancellationToken token) =>
        RunAsync(db, Of(db)._take, [connection, owner, expired], token);

    public static Task<int> ReleaseAsync(DbContext db, string connection, string owner, CancellationToken token) =>
        RunAsync(db, Of(db)._release, [connection, owner], token);

    private static LeaseStatements Of(DbContext db) =>
        db.Model.GetOrAddRuntimeAnnotationValue("RocketMQ:Lease", static db => new LeaseStatements(db!), db);

    /// <summary>EF applies the application's strategy for retries to its own statements, but not to SQL.</summary>
    private static Task<int> RunAsync(DbContext db, string sql, object[] values, CancellationToken token)
    {
        string[] properties = [nameof(OutboxLeaseRow.Connection), nameof(OutboxLeaseRow.Owner), nameof(OutboxLeaseRow.Version)];
        var leases = db.Model.FindEntityType(typeof(OutboxLeaseRow))!;
        var parameters = values.Select((value, i) => RowInsert.ParameterOf(db, leases.GetProperty(properties[i]), value, i));
        var retries = db.Database.CreateExecutionStrategy();
        return retries.ExecuteAsync(attempt => db.Database.ExecuteSqlRawAsync(sql, parameters, attempt), token);
    }
}
