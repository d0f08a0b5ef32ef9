using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RocketAspire.Client;
using RocketAspire.Client.DependencyInjection;
using RocketAspire.Client.Handlers;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Adds RocketMQ producers, consumers and admin clients to a service collection. Use it in code that has no
/// <see cref="Hosting.IHostApplicationBuilder"/>, such as Startup classes and modules.
/// </summary>
/// <remarks>For the sources of the settings, see <see cref="Hosting.AspireRocketMQExtensions"/>.</remarks>
public static class RocketMQServiceCollectionExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="RocketMQProducer"/>, also as <see cref="IRocketMQProducer"/>, with a health check, traces and
    /// metrics.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    public static IServiceCollection AddRocketMQProducer(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        Action<RocketMQProducerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? configureOptions = null
    )
    {
        ProducerRegistration.Add(services, configuration, connectionName, null, configureSettings, configureOptions);
        return services;
    }

    /// <summary>
    /// Registers a <see cref="RocketMQProducer"/> as a keyed singleton, so that an application can have several producers.
    /// </summary>
    /// <param name="name">The service key, which is also the name of the connection string.</param>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static IServiceCollection AddKeyedRocketMQProducer(
        this IServiceCollection services,
        IConfiguration configuration,
        string name,
        Action<RocketMQProducerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? configureOptions = null
    )
    {
        ProducerRegistration.Add(services, configuration, name, name, configureSettings, configureOptions);
        return services;
    }

    /// <summary>
    /// Adds a consumer that runs with the application and passes each message to a scoped <typeparamref name="THandler"/>. The settings
    /// supply the group and the topics.
    /// </summary>
    /// <typeparam name="THandler">The message handler.</typeparam>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static IServiceCollection AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler
    {
        services.TryAddScoped<THandler>();
        ConsumerRegistration.Add(
            services, configuration, connectionName, configureSettings, configureOptions, HandlerType.Of<THandler>());
        return services;
    }

    /// <summary>
    /// Adds a consumer that runs with the application, deserializes each message and passes the payload to a scoped
    /// <typeparamref name="THandler"/>. The settings supply the group. The topics come from the settings, or from a
    /// <see cref="RocketMQTopicAttribute"/> on <typeparamref name="TPayload"/>. Bodies are JSON by default. A message that can't be
    /// deserialized moves to the dead letter topic without retries.
    /// </summary>
    /// <typeparam name="THandler">The message handler.</typeparam>
    /// <typeparam name="TPayload">The type to which message bodies are deserialized.</typeparam>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static IServiceCollection AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler<TPayload>
    {
        services.TryAddScoped<THandler>();
        ConsumerRegistration.Add(
            services, configuration, connectionName, configureSettings, configureOptions, HandlerType.Of<THandler, TPayload>());
        return services;
    }

    /// <summary>
    /// Adds a message handler to a consumer group. The <see cref="RocketMQTopicAttribute"/> on <typeparamref name="TPayload"/> supplies the
    /// topic and the tag.
    /// </summary>
    /// <remarks>
    /// If the connection's settings name this group with subscriptions that exclude this topic and tag, the application doesn't start. An
    /// AppHost passes these settings only with the group's resource, not with the cluster's.
    /// </remarks>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this names the cluster or group resource.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">The connection name or the group is null or blank.</exception>
    public static IServiceCollection AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        string group,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler<TPayload> =>
        services.AddRocketMQConsumer<THandler, TPayload>(
            configuration, connectionName, RocketMQConsumerServiceCollectionExtensions.Join(group) + configureSettings, configureOptions);

    /// <summary>
    /// Registers a singleton <see cref="RocketMQAdmin"/>, which inspects and changes the cluster's topics, groups and brokers.
    /// </summary>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static IServiceCollection AddRocketMQAdmin(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        Action<RocketMQClientSettings>? configureSettings = null
    )
    {
        AdminRegistration.Add(services, configuration, connectionName, null, configureSettings);
        return services;
    }

    /// <summary>Registers a <see cref="RocketMQAdmin"/> as a keyed singleton, so that an application can manage several clusters.</summary>
    /// <param name="name">The service key, which is also the name of the connection string.</param>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static IServiceCollection AddKeyedRocketMQAdmin(
        this IServiceCollection services,
        IConfiguration configuration,
        string name,
        Action<RocketMQClientSettings>? configureSettings = null
    )
    {
        AdminRegistration.Add(services, configuration, name, name, configureSettings);
        return services;
    }
}
