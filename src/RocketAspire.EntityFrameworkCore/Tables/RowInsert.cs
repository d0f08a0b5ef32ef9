using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>
/// Inserts leases and keys without SaveChanges. The application's interceptors expect a request there, and may demand its user.
/// </summary>
internal sealed class RowInsert
{
    // SQL Server accepts 2,100 parameters.
    private const int RowsPerStatement = 100;

    private readonly IProperty[] _columns;
    private readonly string _start;
    private readonly string _unlessKnown;

    private RowInsert(DbContext db, Type row)
    {
        var (rows, names) = (db.Model.FindEntityType(row)!, new SqlNames(db, row));
        _columns = [.. rows.GetProperties().Where(static column => !column.IsShadowProperty()), .. AddedColumns.Of(rows)];
        _start = $"INSERT INTO {names.Table} ({NamesOf(_columns)}) VALUES ";
        _unlessKnown = $" ON CONFLICT ({NamesOf(rows.FindPrimaryKey()!.Properties)}) DO NOTHING";

        string NamesOf(IEnumerable<IProperty> columns) => string.Join(", ", columns.Select(column => names.Column(column.Name)));
    }

    /// <summary>Providers and their libraries report a duplicate key differently, so only the table can tell whether it was one.</summary>
    public static bool MayBeDuplicate(Exception error) => error is DbException or DbUpdateException;

    public static async Task RunAsync<T>(DbContext db, IEnumerable<T> rows, CancellationToken token)
        where T : RocketMQRow
    {
        foreach (var part in rows.Chunk(RowsPerStatement)) await Of<T>(db).ExecuteAsync(db, part, "", token).ConfigureAwait(false);
    }

    /// <summary>Only for PostgreSQL. False: the table has a row with this primary key.</summary>
    public static async Task<bool> UnlessKnownAsync<T>(DbContext db, T row, CancellationToken token)
        where T : RocketMQRow
    {
        var insert = Of<T>(db);
        return await insert.ExecuteAsync(db, [row], insert._unlessKnown, token).ConfigureAwait(false) > 0;
    }

    private static RowInsert Of<T>(DbContext db) => db.Model.FindEntityType(typeof(T))!
        .GetOrAddRuntimeAnnotationValue("RocketMQ:Insert", static db => new RowInsert(db!, typeof(T)), db);

    private async Task<int> ExecuteAsync(DbContext db, RocketMQRow[] rows, string end, CancellationToken token)
    {
        var command = db.Database.GetDbConnection().CreateCommand();
        await using var disposal = command.ConfigureAwait(false);
        List<object> parameters = [];
        foreach (var row in rows)
        {
            foreach (var column in _columns)
            {
                var value = column.PropertyInfo is { } member ? member.GetValue(row) : AddedColumns.ValueOf(column);
                var mapping = column.GetRelationalTypeMapping();
                parameters.Add(mapping.CreateParameter(command, $"p{parameters.Count}", value, column.IsNullable));
            }
        }

        var places = Enumerable.Range(0, parameters.Count).Select(static i => $"{{{i}}}").Chunk(_columns.Length);
        var sql = _start + string.Join(", ", places.Select(static row => $"({string.Join(", ", row)})")) + end;
        return await db.Database.ExecuteSqlRawAsync(sql, parameters, token).ConfigureAwait(false);
    }
}
