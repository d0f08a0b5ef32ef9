using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>
/// Leaves the creation of a SQLite file to the application. Any query would create it, and EF turns on the write-ahead log only in a file
/// that it creates itself. Without that log, the relay's reads make saves fail with "database is locked".
/// </summary>
internal static class SqliteFile
{
    public static void Demand(DbContext db)
    {
        if (!Providers.IsSqlite(db) || Providers.IsTestDatabase(db)) return;
        var source = db.Database.GetDbConnection().DataSource;
        // EF's check opens the file for reading, which the mode in a URI can contradict.
        var canCheck = source is { Length: > 0 } && !source.Contains("mode=", StringComparison.Ordinal);
        if (!canCheck || File.Exists(source) || db.GetService<IRelationalDatabaseCreator>().Exists()) return;
        throw new InvalidOperationException(
            $"the database of {db.GetType().Name} doesn't exist yet ({source}): add a migration (dotnet ef migrations add RocketMQ) and "
            + "apply it (dotnet ef database update), or call EnsureCreated");
    }
}
