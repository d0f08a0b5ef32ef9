using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace RocketAspire.OutboxBench;

internal sealed record Order(long Id);

internal sealed record Parcel(long Id, long OrderId);

/// <param name="Began">The timestamp of <see cref="System.Diagnostics.Stopwatch"/> before the order's transaction.</param>
internal sealed record OrderPlaced(long Id, long Began);

internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Order>().Property(static order => order.Id).ValueGeneratedNever();
        modelBuilder.Entity<Parcel>();
        modelBuilder.AddRocketMQTables();
    }
}

/// <summary>A new database and a new topic for one run.</summary>
internal sealed class Stage(string nameServers, string postgres) : IAsyncDisposable
{
    public string Name { get; } = $"bench{Guid.NewGuid():N}"[..16];

    public string Database => new NpgsqlConnectionStringBuilder(postgres) { Database = Name, MaxPoolSize = 60 }.ConnectionString;

    public ShopDb Open() => new(new DbContextOptionsBuilder<ShopDb>().UseNpgsql(Database, static one => one.CommandTimeout(600)).Options);

    public async Task<HostApplicationBuilder> CreateAsync()
    {
        await using (var db = Open()) await db.Database.EnsureCreatedAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:rocketmq"] = nameServers;
        builder.Logging.SetMinimumLevel(LogLevel.Error).AddSimpleConsole();
        builder.Services.AddDbContextPool<ShopDb>(options => options.UseNpgsql(Database));
        return builder;
    }

    public async ValueTask DisposeAsync()
    {
        NpgsqlConnection.ClearAllPools();
        await using var db = Open();
        await db.Database.EnsureDeletedAsync();
    }
}
