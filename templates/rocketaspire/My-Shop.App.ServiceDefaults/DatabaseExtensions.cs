using System.Data.Common;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.Hosting;

public static class DatabaseExtensions
{
    /// <summary>`dotnet ef` and the build step that writes an OpenAPI document run the program without the AppHost.</summary>
    private static bool IsRunByTool => EF.IsDesignTime || Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider";

    /// <summary>Uses SQLite if the connection string "database" contains Data Source, and PostgreSQL otherwise.</summary>
    public static void AddDatabase<TContext>(this IHostApplicationBuilder builder)
        where TContext : DbContext
    {
        var connection = builder.Configuration.GetConnectionString("database");
        if (connection is null && !IsRunByTool)
            throw new InvalidOperationException("Start the AppHost, or set ConnectionStrings:database.");
        var isSqlite = new DbConnectionStringBuilder { ConnectionString = connection }.ContainsKey("Data Source");
        builder.Services.AddDbContext<TContext>(options => _ = isSqlite ? options.UseSqlite(connection) : options.UseNpgsql(connection));
        // The outbox polls its table, and EF Core would log each query.
        builder.Logging.AddFilter(DbLoggerCategory.Database.Command.Name, LogLevel.Warning);
    }

    /// <summary>Applies the migrations to PostgreSQL. Without migrations, and for SQLite, it creates the tables once.</summary>
    public static async Task CreateDatabaseAsync<TContext>(this IHost app)
        where TContext : DbContext
    {
        if (IsRunByTool) return;
        await using var scope = app.Services.CreateAsyncScope();
        var database = scope.ServiceProvider.GetRequiredService<TContext>().Database;
        if (database.IsNpgsql() && database.GetMigrations().Any()) await database.MigrateAsync();
        else await database.EnsureCreatedAsync();
    }
}
