using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RocketAspire.EntityFrameworkCore.Inbox;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Publishing;

namespace RocketAspire.EntityFrameworkCore;

internal static class ContextOptions
{
    /// <summary>
    /// Registers an open generic service. Tests replace a database by removing the one configuration of their context, so a second one for
    /// that type would either break their search or be removed too.
    /// </summary>
    public static void Extend(IServiceCollection services)
    {
        // A compiled model doesn't call AddRocketMQTables.
        UnsavedContexts.WatchHandlers();
        services.TryAddEnumerable(ServiceDescriptor.Singleton(typeof(IDbContextOptionsConfiguration<>), typeof(Configuration<>)));
    }

    /// <summary>Adds the interceptors of the outbox and the inbox to the contexts that have one.</summary>
    private sealed class Configuration<TContext> : IDbContextOptionsConfiguration<TContext>
        where TContext : DbContext
    {
        // A plain AddDbContext makes new options for each context.
        private OutboxTarget[]? _targets;

        public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
        {
            if (serviceProvider.GetService<InboxSetup<TContext>>() is not null) optionsBuilder.AddInterceptors(new InboxGuard());
            _targets ??= OutboxRegistration.TargetsOf(serviceProvider, typeof(TContext));
            if (_targets.Length > 0) OutboxExtension.AddTo(optionsBuilder, _targets);
        }
    }
}
