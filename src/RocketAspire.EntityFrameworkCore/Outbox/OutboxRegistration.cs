using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>One call that adds an outbox. As a service of its context's own, it keeps the outboxes of two contexts apart.</summary>
/// <param name="key">The key of the producer; null: the application's default one.</param>
internal sealed class OutboxRegistration<TContext>(string connection, string? key)
    where TContext : DbContext
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(10);

    private string Connection => connection;

    private string? Key => key;

    public static IServiceCollection Add(
        IServiceCollection collection, string connection, string? key, Action<RocketMQOutboxSettings>? configure)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(connection.Length, RocketMQModelBuilderExtensions.MaxConnectionLength);
        var context = typeof(TContext).Name;
        var earlier = collection.Where(static service => service.ServiceType == typeof(OutboxRegistration<TContext>))
            .Select(static service => (OutboxRegistration<TContext>)service.ImplementationInstance!).ToList();
        if (earlier.Find(other => other.Key == key || other.Connection.Equals(connection, StringComparison.OrdinalIgnoreCase)) is { } same)
        {
            throw new InvalidOperationException(
                $"{context} already has an outbox for the connection {same.Connection}: keep one call for each connection, and add a "
                + "further cluster with AddKeyedRocketMQOutbox");
        }

        var settings = new RocketMQOutboxSettings();
        configure?.Invoke(settings);
        if (ClientScope.Current is not null) settings.ShortenForChaos();
        var call = new OutboxRegistration<TContext>(connection, key);
        collection.AddSingleton(call);
        collection.AddKeyedSingleton(
            call, (services, _) => new OutboxTarget(services, new ContextSource(services, typeof(TContext)), connection, key, settings));
        collection.AddKeyedSingleton(key, (services, _) => new RocketMQOutbox<TContext>(call.TargetIn(services)));
        collection.AddSingleton<IHostedService>(services => new OutboxMonitor(call.TargetIn(services), services));
        if (!settings.DisableRelay)
        {
            collection.AddSingleton<IHostedService>(services =>
                new OutboxRelay(call.TargetIn(services), services.GetRequiredService<ILogger<RocketMQOutbox<TContext>>>()));
        }

        collection.AddOpenTelemetry().WithMetrics(static metrics => metrics.AddMeter(OutboxMonitor.MeterName));
        if (!settings.DisableHealthChecks)
        {
            collection.AddHealthChecks().Add(new HealthCheckRegistration(
                $"RocketMQ_outbox_{context}_{connection}", services => new OutboxHealthCheck(call.TargetIn(services)), null,
                [OutboxHealthCheck.Tag], HealthTimeout));
        }

        if (earlier.Count > 0) return collection;
        return collection.ConfigureDbContext<TContext>(static (services, options) => options.AddInterceptors(
            new OutboxInterceptor([.. services.GetServices<OutboxRegistration<TContext>>().Select(one => one.TargetIn(services))])));
    }

    private OutboxTarget TargetIn(IServiceProvider services) => services.GetRequiredKeyedService<OutboxTarget>(this);
}
