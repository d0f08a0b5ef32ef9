using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>One call that adds an inbox. Its static members register and check what all calls for a context share.</summary>
/// <param name="consumer">Null: the call is for the whole service.</param>
internal sealed class InboxSetup<TContext>(RocketMQConsumerSettings? consumer)
    where TContext : DbContext
{
    private static readonly ConditionalWeakTable<IServiceScopeFactory, Task<InboxTransaction<TContext>>> Late = [];

    private RocketMQConsumerSettings? Consumer => consumer;

    public static void Add(IServiceCollection services, RocketMQConsumerSettings? consumer)
    {
        services.AddSingleton(new InboxSetup<TContext>(consumer));
        if (services.Any(static service => service.ServiceType == typeof(InboxTransaction<TContext>))) return;
        services.AddSingleton<InboxTransaction<TContext>>();
        services.AddSingleton(static provider => new RocketMQInbox<TContext>(new(provider, typeof(TContext))));
        HostedServices.AddOnce<InboxCleanup<TContext>>(services);
    }

    /// <summary>Configuration that is added after the registration can switch on an inbox whose services the container lacks.</summary>
    /// <remarks>
    /// Its checks then run at the first message. It has no <c>RocketMQInbox</c> service, and detects a handler's commit or rollback only
    /// after the handler returns.
    /// </remarks>
    public static Task<InboxTransaction<TContext>> StartLateAsync(IServiceProvider services) =>
        Late.GetValue(services.GetRequiredService<IServiceScopeFactory>(), static async scopes =>
        {
            // This scope outlives the message, and contains nothing to dispose.
            var lasting = scopes.CreateScope().ServiceProvider;
            var stopping = lasting.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
            await ActivatorUtilities.CreateInstance<InboxCleanup<TContext>>(lasting).StartAsync(stopping).ConfigureAwait(false);
            return ActivatorUtilities.CreateInstance<InboxTransaction<TContext>>(lasting);
        });

    public static async Task CheckAsync(IServiceProvider services)
    {
        var (scope, other) = (services.CreateAsyncScope(), services.CreateAsyncScope());
        await using (scope.ConfigureAwait(false))
        await using (other.ConfigureAwait(false))
        {
            CheckInstances(scope.ServiceProvider, other.ServiceProvider);
        }

        var groups = new InboxGroups(typeof(TContext));
        foreach (var known in services.GetServices<InboxSetup<TContext>>().Select(static call => call.Consumer))
        {
            if (known is { Group: { } group, ConnectionString: not null }) groups.Claim(group, known);
        }
    }

    /// <summary>If the handler got another instance than the inbox, the inbox would commit the key without the handler's changes.</summary>
    private static void CheckInstances(IServiceProvider scope, IServiceProvider other)
    {
        var (db, name) = (scope.GetRequiredService<TContext>(), typeof(TContext).Name);
        if (scope.GetRequiredService<TContext>() != db || other.GetRequiredService<TContext>() == db)
        {
            throw new InvalidOperationException(
                $"{name} is transient or a singleton, but the inbox and the handler need one instance for each message: register it with "
                + "ServiceLifetime.Scoped");
        }

        List<Type> aliases = [.. db.GetType().GetInterfaces().Except(typeof(DbContext).GetInterfaces())];
        for (var type = db.GetType(); type != typeof(object); type = type.BaseType!) aliases.Add(type);
        if (aliases.Find(alias => scope.GetService(alias) is TContext second && second != db) is not { } wrong) return;
        throw new InvalidOperationException(
            $"the service {wrong.Name} is a second instance of {name}, whose changes the inbox wouldn't save: register it with "
            + $"AddScoped<{wrong.Name}>(services => services.GetRequiredService<{name}>())");
    }
}
