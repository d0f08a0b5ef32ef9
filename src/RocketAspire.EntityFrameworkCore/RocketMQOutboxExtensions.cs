using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Outbox;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds the outbox of a context to an application: its relay, its producer, a health check and metrics.</summary>
public static class RocketMQOutboxExtensions
{
    /// <summary>Adds the outbox of <c>db.Publish</c>, and <see cref="RocketMQOutbox{TContext}"/> as a service.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster. Each row contains it.</param>
    /// <exception cref="InvalidOperationException">The context already has this outbox.</exception>
    public static void AddRocketMQOutbox<TContext>(
        this IHostApplicationBuilder builder, string connectionName, Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQOutbox<TContext>(builder.Configuration, connectionName, configureSettings);

    /// <summary>Adds the outbox of <c>db.PublishTo(name, …)</c> with a keyed producer, for a further cluster.</summary>
    /// <param name="name">The connection string's name, and the key of the services. Each row contains it.</param>
    /// <exception cref="InvalidOperationException">The context already has this outbox.</exception>
    public static void AddKeyedRocketMQOutbox<TContext>(
        this IHostApplicationBuilder builder, string name, Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        AspireRocketMQExtensions.ServicesOf(builder).AddKeyedRocketMQOutbox<TContext>(builder.Configuration, name, configureSettings);

    /// <inheritdoc cref="AddRocketMQOutbox{TContext}(IHostApplicationBuilder, string, Action{RocketMQOutboxSettings}?)"/>
    public static IServiceCollection AddRocketMQOutbox<TContext>(
        this IServiceCollection services, IConfiguration configuration, string connectionName,
        Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        OutboxRegistration<TContext>.Add(
            services.AddRocketMQProducer(configuration, connectionName), connectionName, null, configureSettings);

    /// <inheritdoc cref="AddKeyedRocketMQOutbox{TContext}(IHostApplicationBuilder, string, Action{RocketMQOutboxSettings}?)"/>
    public static IServiceCollection AddKeyedRocketMQOutbox<TContext>(
        this IServiceCollection services, IConfiguration configuration, string name,
        Action<RocketMQOutboxSettings>? configureSettings = null)
        where TContext : DbContext =>
        OutboxRegistration<TContext>.Add(services.AddKeyedRocketMQProducer(configuration, name), name, name, configureSettings);
}
