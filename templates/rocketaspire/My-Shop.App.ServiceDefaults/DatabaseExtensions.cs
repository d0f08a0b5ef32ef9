using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.Hosting;

public static class DatabaseExtensions
{
    /// <summary>Uses SQLite if the connection string "database" contains Data Source, and PostgreSQL otherwise.</summary>
    public static void AddDatabase<TContext>(this IHostApplicationBuilder builder)
        where TContext : DbContext
    {
        var connection = builder.Configuration.GetConnectionString("database")
            ?? throw new InvalidOperationException("Start the AppHost, or set ConnectionStrings:database.");
        var isSqlite = new DbConnectionStringBuilder { ConnectionString = connection }.ContainsKey("Data Source");
        builder.Services.AddDbContext<TContext>(options => _ = isSqlite ? options.UseSqlite(connection) : options.UseNpgsql(connection));
        // The outbox polls its table, and EF Core would log each query.
        builder.Logging.AddFilter(DbLoggerCategory.Database.Command.Name, LogLevel.Warning);
    }

    /// <summary>Creates the tables at the first start. Replace it with migrations before you deploy.</summary>
    public static async Task CreateDatabaseAsync<TContext>(this IHost app)
        where TContext : DbContext
    {
        await using var scope = app.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<TContext>().Database.EnsureCreatedAsync();
    }
}
