using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace RocketAspire.OutboxBench;

/// <summary>A new database and a new topic for one run.</summary>
internal sealed class Stage(string nameServers, string postgres) : IAsyncDisposable
{
    public string Name { get; } = $"bench{Guid.NewGuid():N}"[..16];

    public string Database => new NpgsqlConnectionStringBuilder(postgres) { Database = Name }.ConnectionString;

    public static HostApplicationBuilder CreateBuilder(string nameServers)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:rocketmq"] = nameServers;
        builder.Logging.SetMinimumLevel(LogLevel.Error).AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        return builder;
    }

    public OutboxDb Open() =>
        new(new DbContextOptionsBuilder<OutboxDb>().UseNpgsql(Database, static one => one.CommandTimeout(600)).Options);

    public async Task CreateDatabaseAsync()
    {
        await using var db = Open();
        await db.Database.EnsureCreatedAsync();
    }

    public async Task<HostApplicationBuilder> CreateAsync()
    {
        await CreateDatabaseAsync();
        var builder = CreateBuilder(nameServers);
        builder.Services.AddDbContextPool<OutboxDb>(options => options.UseNpgsql(Database));
        return builder;
    }

    public async ValueTask DisposeAsync()
    {
        NpgsqlConnection.ClearAllPools();
        await using var db = Open();
        await db.Database.EnsureDeletedAsync();
    }
}
