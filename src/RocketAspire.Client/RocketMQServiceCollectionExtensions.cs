using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RocketAspire.Client;
using RocketAspire.Client.DependencyInjection;
using RocketAspire.Client.Handlers;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Adds RocketMQ producers, consumers and admin clients to a collection of services, for applications that have no <see
/// cref="Hosting.IHostApplicationBuilder"/> at hand, such as Startup classes and modules.
/// </summary>
/// <remarks>Settings come from the same places as with <see cref="Hosting.AspireRocketMQExtensions"/>.</remarks>
public static class RocketMQServiceCollectionExtensions
{
    /// <summary>Adds a <see cref="RocketMQProducer"/>, also as <see cref="IRocketMQProducer"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as a transaction checker.</param>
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

    /// <summary>Adds a <see cref="RocketMQProducer"/> as a keyed service. The key is also the connection's name.</summary>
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
    /// Adds a consumer that runs with the application and passes each message to a new <typeparamref name="THandler"/> in its own scope.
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
    /// Adds a consumer that runs with the application and passes each message's payload to a new <typeparamref name="THandler"/> in its own
    /// scope.
    /// </summary>
    /// <typeparam name="THandler">The message handler.</typeparam>
    /// <typeparam name="TPayload">What the bodies hold.</typeparam>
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

    /// <summary>Adds a handler to a group, for the topic and tag of its payload's <see cref="RocketMQTopicAttribute"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
    [OverloadResolutionPriority(-1)]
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

    /// <summary>Adds a <see cref="RocketMQAdmin"/>.</summary>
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

    /// <summary>Adds a <see cref="RocketMQAdmin"/> as a keyed service. The key is also the connection's name.</summary>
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
