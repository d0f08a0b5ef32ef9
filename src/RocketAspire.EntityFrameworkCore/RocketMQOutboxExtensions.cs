using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Outbox;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds the outbox of a context to an application: its relay, its producer, a health check and metrics.</summary>
public static class RocketMQOutboxExtensions
{
    /// <summary>
    /// Enables <c>db.Publish</c> for a context. It registers a background relay that sends the committed messages, a producer,
    /// <see cref="RocketMQOutbox{TContext}"/> and two health checks: the outbox's, and the producer's, which is Unhealthy while the cluster
    /// is unavailable.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. Rows store it, so let the outbox drain before you rename it.</param>
    /// <param name="configureSettings">Changes the outbox's default settings.</param>
    /// <exception cref="InvalidOperationException">The context already has this outbox.</exception>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The connection name is longer than 100 characters.</exception>
    public static void AddRocketMQOutbox<TContext>(
        this IHostApplicationBuilder builder, string connectionName, Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQOutbox<TContext>(builder.Configuration, connectionName, configureSettings);

    /// <summary>
    /// Adds an outbox for a further cluster, to which <c>db.PublishTo(name, …)</c> publishes. It also registers a keyed producer, a
    /// background relay, and a health check each for the outbox and the producer.
    /// </summary>
    /// <param name="name">The name of the connection string, and the key of the producer and of the outbox's service.</param>
    /// <param name="configureSettings">Changes the outbox's default settings.</param>
    /// <exception cref="InvalidOperationException">The context already has this outbox.</exception>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The connection name is longer than 100 characters.</exception>
    public static void AddKeyedRocketMQOutbox<TContext>(
        this IHostApplicationBuilder builder, string name, Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        AspireRocketMQExtensions.ServicesOf(builder).AddKeyedRocketMQOutbox<TContext>(builder.Configuration, name, configureSettings);

    /// <inheritdoc cref="AddRocketMQOutbox{TContext}(IHostApplicationBuilder, string, Action{RocketMQOutboxSettings}?)"/>
    public static IServiceCollection AddRocketMQOutbox<TContext>(
        this IServiceCollection services, IConfiguration configuration, string connectionName,
        Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        Register<TContext>(
            services.AddRocketMQProducer(configuration, connectionName), configuration, connectionName, null, configureSettings);

    /// <inheritdoc cref="AddKeyedRocketMQOutbox{TContext}(IHostApplicationBuilder, string, Action{RocketMQOutboxSettings}?)"/>
    public static IServiceCollection AddKeyedRocketMQOutbox<TContext>(
        this IServiceCollection services, IConfiguration configuration, string name,
        Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        Register<TContext>(services.AddKeyedRocketMQProducer(configuration, name), configuration, name, name, configureSettings);

    private static IServiceCollection Register<TContext>(
        IServiceCollection services, IConfiguration configuration, string connection, string? key,
        Action<RocketMQOutboxSettings>? configure)
        where TContext : DbContext
    {
        var settings = new RocketMQOutboxSettings();
        configure?.Invoke(settings);
        OutboxRegistration.Add<TContext>(services, configuration, connection, key, settings);
        ContextOptions.Extend(services);
        return services;
    }
}
