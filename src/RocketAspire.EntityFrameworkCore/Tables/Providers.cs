using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Recognizes EF's providers by their names, because this package references none.</summary>
internal static class Providers
{
    public static bool IsPostgreSql(DbContext db) => NameOf(db) == "Npgsql.EntityFrameworkCore.PostgreSQL";

    public static bool IsSqlServer(DbContext db) => NameOf(db) == "Microsoft.EntityFrameworkCore.SqlServer";

    public static bool IsSqlite(DbContext db) => NameOf(db) == "Microsoft.EntityFrameworkCore.Sqlite";

    /// <summary>EF's provider for tests has neither SQL nor transactions.</summary>
    public static bool IsInMemory(DbContext db) => NameOf(db) == "Microsoft.EntityFrameworkCore.InMemory";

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

    /// <summary>EF reads the name of the provider's assembly in each call. A model belongs to one provider.</summary>
    private static string? NameOf(DbContext db) =>
        db.Model.GetOrAddRuntimeAnnotationValue("RocketMQ:Provider", static db => db!.Database.ProviderName, db);
}
