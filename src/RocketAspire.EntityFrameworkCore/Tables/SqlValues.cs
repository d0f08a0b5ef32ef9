using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Passes the value of a column to SQL. The application's conventions may convert it.</summary>
internal static class SqlValues
{
    public static object ParameterOf(DbContext db, IProperty column, object? value, int index)
    {
        var mapping = column.GetRelationalTypeMapping();
        // EF maps these texts and numbers by itself, and would copy a parameter.
        if (value is not null && column.PropertyInfo is not null && mapping.Converter is null) return value;
        using var command = db.Database.GetDbConnection().CreateCommand();
        return mapping.CreateParameter(command, $"column{index}", value, column.IsNullable);
    }
}
