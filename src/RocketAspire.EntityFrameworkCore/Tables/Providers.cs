using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Recognizes EF's providers by their names, because this package references none.</summary>
internal static class Providers
{
    public static bool IsPostgreSql(DbContext db) => db.Database.ProviderName == "Npgsql.EntityFrameworkCore.PostgreSQL";

    public static bool IsSqlServer(DbContext db) => db.Database.ProviderName == "Microsoft.EntityFrameworkCore.SqlServer";

    public static bool IsSqlite(DbContext db) => db.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite";

    /// <summary>EF's provider for tests has neither SQL nor transactions.</summary>
    public static bool IsInMemory(DbContext db) => db.Database.ProviderName == "Microsoft.EntityFrameworkCore.InMemory";

    /// <summary>
    /// Whether a test keeps the database in memory, where background work can't use it. A SQLite database then lives on one connection,
    /// which all contexts share and which isn't thread-safe.
    /// </summary>
    public static bool IsTestDatabase(DbContext db)
    {
        if (!IsSqlite(db)) return IsInMemory(db);
        var shared = RelationalOptionsExtension.Extract(db.GetService<IDbContextOptions>()).Connection?.ConnectionString ?? "";
        return shared.Contains(":memory:", StringComparison.OrdinalIgnoreCase)
            || shared.Contains("mode=memory", StringComparison.OrdinalIgnoreCase);
    }
}
