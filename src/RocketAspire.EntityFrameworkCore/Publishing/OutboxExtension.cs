using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.EntityFrameworkCore.Outbox;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>The part of a context's options that leads to its outboxes.</summary>
internal sealed class OutboxExtension(OutboxTarget[] targets) : IDbContextOptionsExtension
{
    public OutboxTarget[] Targets => targets;

    public DbContextOptionsExtensionInfo Info => new Description(this);

    public static OutboxExtension? Of(DbContext db) => db.GetService<IDbContextOptions>().FindExtension<OutboxExtension>();

    public static void AddTo(DbContextOptionsBuilder options, OutboxTarget[] targets)
    {
        ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(new OutboxExtension(targets));
        options.AddInterceptors(new LastCheck());
        ContextEvents.Listen();
    }

    /// <summary>Makes a pooled context report its unsaved messages. With UseInternalServiceProvider, it does nothing.</summary>
    public static void WatchEnd(DbContext db, WatchedContext watched) => db.GetInfrastructure().GetService<ContextEnd>()?.Watched = watched;

    public void ApplyServices(IServiceCollection services)
    {
        services.AddScoped<IInterceptors, InterceptorOrder>();
        services.AddSingleton<IRelationalTransactionFactory, GuardedTransactionFactory>();
        services.AddScoped(InMemoryCommits.Create);
        services.AddScoped<ContextEnd>();
        // A pool resets the services in their order, and one of EF's own clears the change tracker.
        services.Insert(0, ServiceDescriptor.Scoped<IResettableService>(static scope => scope.GetRequiredService<ContextEnd>()));
    }

    public void Validate(IDbContextOptions options)
    {
    }

    /// <summary>EF resets this service when its context returns to a pool, for which it raises no event.</summary>
    private sealed class ContextEnd : IResettableService
    {
        public WatchedContext? Watched { get; set; }

        public void ResetState()
        {
            Watched?.End();
            Watched = null;
        }

        public Task ResetStateAsync(CancellationToken cancellationToken = default)
        {
            ResetState();
            return Task.CompletedTask;
        }
    }

    private sealed class Description(IDbContextOptionsExtension extension) : DbContextOptionsExtensionInfo(extension)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "using RocketMQOutbox ";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) => other is Description;

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) => debugInfo["RocketMQ:Outbox"] = "1";
    }
}
