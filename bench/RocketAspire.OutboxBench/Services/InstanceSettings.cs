using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.OutboxBench.Services;

internal enum Library { BareCommits, Ours, OursWithBatches, Wolverine, WolverineForThroughput, WolverineForLatency }

internal enum Setup { Plain, Pooled, ThreeInstances }

internal sealed record Servers(string NameServers, string Postgres, string RabbitMQ);

/// <summary>What one process of a contestant runs.</summary>
/// <param name="Name">The name of the topic, the consumer group and RabbitMQ's queue.</param>
internal sealed record InstanceSettings(Library Library, Setup Setup, Servers Servers, string Name)
{
    public int Index { get; init; }

    public int InstanceCount => Setup == Setup.ThreeInstances ? 3 : 1;

    public void UseDatabase(DbContextOptionsBuilder options) => options.UseNpgsql(Servers.Postgres);

    /// <summary>A plain context gets the same lifetimes as from Wolverine's own registration.</summary>
    public void AddContext<TContext>(IServiceCollection services) where TContext : ShopDb
    {
        if (Setup == Setup.Pooled) services.AddDbContextPool<TContext>(UseDatabase);
        else services.AddDbContext<TContext>(UseDatabase, optionsLifetime: ServiceLifetime.Singleton);
    }
}
