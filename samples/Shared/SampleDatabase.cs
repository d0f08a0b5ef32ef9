using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Samples;

/// <summary>A row that belongs to one of a customer's numbered orders.</summary>
public interface INumbered
{
    string Customer { get; }

    long Number { get; }
}

/// <summary>Gives each service its own database.</summary>
public static class SampleDatabase
{
    /// <summary>
    /// Uses PostgreSQL if the connection string <c>database</c> is set, and otherwise a SQLite file in <c>Orders:Store</c>.
    /// </summary>
    public static void AddSampleDatabase<TContext>(this IHostApplicationBuilder builder)
        where TContext : DbContext => builder.Services.AddDbContext<TContext>(options =>
    {
        if (builder.Configuration.GetConnectionString("database") is { Length: > 0 } server)
        {
            options.UseNpgsql(server);
            return;
        }

        var folder = Directory.CreateDirectory(OrderSettings.Read(builder.Configuration).Store ?? AppContext.BaseDirectory);
        // Pooled connections would keep the file open after the host has stopped, and Windows can't delete an open file.
        var file = Path.Combine(folder.FullName, $"{typeof(TContext).Name}.db");
        options.UseSqlite(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ToString());
    });

    /// <summary>Creates the tables at the first start. A real service uses migrations.</summary>
    public static async Task CreateDatabaseAsync<TContext>(this IHost app)
        where TContext : DbContext
    {
        await using var scope = app.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<TContext>().Database.EnsureCreatedAsync();
    }

    /// <summary>Counts the gaps in each customer's numbers. These orders are either still in flight or lost.</summary>
    public static async Task<long> CountMissingAsync<T>(this IQueryable<T> rows, CancellationToken cancellationToken)
        where T : class, INumbered =>
        (await rows.GroupBy(row => row.Customer).Select(own => own.Max(row => row.Number) - own.LongCount()).ToListAsync(cancellationToken))
        .Sum();
}
