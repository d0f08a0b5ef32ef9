using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Gives values to the required columns that the application adds to all tables, such as those for an audit.</summary>
/// <remarks>
/// Leases and keys belong to no request, so no tenant or user exists for them. Removing such columns from the model would invalidate
/// users' migrations. A reference or a unique column has no neutral value, so such a table gets its rows through SaveChanges.
/// </remarks>
internal static class AddedColumns
{
    public static IProperty[] Of(IEntityType rows) =>
        rows.GetOrAddRuntimeAnnotationValue("RocketMQ:Added", static rows => rows!.GetProperties().Where(NeedsValue).ToArray(), rows);

    /// <summary>Returns a column for which only the application has a value; null: none.</summary>
    public static IProperty? FindWithoutValue(IEntityType rows) =>
        Array.Find(Of(rows), static column => column.IsForeignKey() || ValueOf(column) is null || NeedsDistinctValues(column));

    /// <summary>Fills a row that the application saves. Its interceptors can still replace the values.</summary>
    public static void Fill(EntityEntry row)
    {
        foreach (var column in Of(row.Metadata).Select(row.Property).Where(static column => column.CurrentValue is null))
            column.CurrentValue = ValueOf(column.Metadata);
    }

    /// <summary>Null: no value is known for the column's type. A part of the primary key gets the same value in each row.</summary>
    public static object? ValueOf(IProperty column)
    {
        var type = Nullable.GetUnderlyingType(column.ClrType) ?? column.ClrType;
        if (type == typeof(string)) return "";
        if (type == typeof(byte[])) return Array.Empty<byte>();
        if (type == typeof(Guid)) return column.IsPrimaryKey() ? Guid.Empty : Guid.NewGuid();
        var time = column.IsPrimaryKey() ? DateTime.UnixEpoch : DateTime.UtcNow;
        if (type == typeof(DateTimeOffset)) return new DateTimeOffset(time);
        if (type == typeof(DateTime)) return HasTimeZone(column) ? time : DateTime.SpecifyKind(time, DateTimeKind.Unspecified);
        return type.IsValueType ? Activator.CreateInstance(type) : null;
    }

    /// <summary>Npgsql refuses a time whose kind doesn't match the column.</summary>
    private static bool HasTimeZone(IProperty column) =>
        column.FindRelationalTypeMapping()?.StoreType is { } type
        && (type.Contains("with time zone", StringComparison.Ordinal) || type.StartsWith("timestamptz", StringComparison.Ordinal));

    private static bool NeedsDistinctValues(IProperty column) =>
        column.ClrType != typeof(Guid)
        && column.GetContainingIndexes().Any(static index => index.IsUnique && index.Properties.All(static one => one.IsShadowProperty()));

    private static bool NeedsValue(IProperty column) => column.IsShadowProperty() && !column.IsNullable && !IsFilledByDatabase(column);

    private static bool IsFilledByDatabase(IProperty column)
    {
        if (column.ValueGenerated == ValueGenerated.Never) return false;
        // EF itself generates these types, unless the column has a default.
        if (column.ClrType != typeof(Guid) && column.ClrType != typeof(string)) return true;
        return column.GetDefaultValueSql() is not null || column.GetComputedColumnSql() is not null || column.TryGetDefaultValue(out _);
    }
}
