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
        _unlessKnown = $"{SqlFor(1)} ON CONFLICT ({NamesOf(rows.FindPrimaryKey()!.Properties)}) DO NOTHING";

        string NamesOf(IEnumerable<IProperty> columns) => string.Join(", ", columns.Select(column => names.Column(column.Name)));
    }

    /// <summary>Providers and their libraries report a duplicate key differently, so only the table can tell whether it was one.</summary>
    public static bool MayBeDuplicate(Exception error) => error is DbException or DbUpdateException;

    /// <summary>Whether the table has a required column that only the application's SaveChanges can fill.</summary>
    public static bool NeedsSave<T>(DbContext db) => AddedColumns.FindWithoutValue(db.Model.FindEntityType(typeof(T))!) is not null;

    public static async Task RunAsync<T>(DbContext db, IEnumerable<T> rows, CancellationToken token)
        where T : RocketMQRow
    {
        if (NeedsSave<T>(db))
        {
            await SaveAsync(db, rows, token).ConfigureAwait(false);
            return;
        }

        var insert = Of<T>(db);
        foreach (var part in rows.Chunk(RowsPerStatement))
            await insert.ExecuteAsync(db, part, insert.SqlFor(part.Length), token).ConfigureAwait(false);
    }

    /// <summary>Only for PostgreSQL. False: the table has a row with this primary key.</summary>
    public static async Task<bool> UnlessKnownAsync<T>(DbContext db, T row, CancellationToken token)
        where T : RocketMQRow
    {
        var insert = Of<T>(db);
        return await insert.ExecuteAsync(db, [row], insert._unlessKnown, token).ConfigureAwait(false) > 0;
    }

    private static async Task SaveAsync(DbContext db, IEnumerable<object> rows, CancellationToken token)
    {
        var entries = rows.Select(db.Add).ToList();
        try
        {
            await db.SaveChangesAsync(token).ConfigureAwait(false);
        }
        finally
        {
            entries.ForEach(static entry => entry.State = EntityState.Detached);
        }
    }

    private static RowInsert Of<T>(DbContext db) => db.Model.FindEntityType(typeof(T))!
        .GetOrAddRuntimeAnnotationValue("RocketMQ:Insert", static db => new RowInsert(db!, typeof(T)), db);

    private static object ParameterOf(DbContext db, RocketMQRow row, IProperty column, int index)
    {
        var value = column.PropertyInfo is { } member ? member.GetValue(row) : AddedColumns.ValueOf(column);
        return ParameterOf(db, column, value, index);
    }

    private string SqlFor(int rows)
    {
        var places = Enumerable.Range(0, rows * _columns.Length).Select(static i => $"{{{i}}}").Chunk(_columns.Length);
        return _start + string.Join(", ", places.Select(static row => $"({string.Join(", ", row)})"));
    }

    private Task<int> ExecuteAsync(DbContext db, RocketMQRow[] rows, string sql, CancellationToken token)
    {
        List<object> parameters = new(rows.Length * _columns.Length);
        foreach (var row in rows)
        {
            foreach (var column in _columns) parameters.Add(ParameterOf(db, row, column, parameters.Count));
        }

        return db.Database.ExecuteSqlRawAsync(sql, parameters, token);
    }

    /// <summary>Passes the value of a column to SQL. The application's conventions may convert it.</summary>
    public static object ParameterOf(DbContext db, IProperty column, object? value, int index)
    {
        var mapping = column.GetRelationalTypeMapping();
        // EF maps these texts and numbers by itself, and would copy a parameter.
        if (value is not null && column.PropertyInfo is not null && mapping.Converter is null) return value;
        using var command = db.Database.GetDbConnection().CreateCommand();
        return mapping.CreateParameter(command, $"column{index}", value, column.IsNullable);
    }
}
