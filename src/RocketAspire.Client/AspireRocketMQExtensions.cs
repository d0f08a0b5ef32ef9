using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds RocketMQ producers, consumers and admin clients with health checks, traces and metrics to an application.</summary>
/// <remarks>
/// Later sources override earlier ones: the section <c>Aspire:RocketMQ:Client</c>, the section <c>Aspire:RocketMQ:Client:NAME</c>, the
/// connection string NAME, then code. The settings are validated when the client is created, not when it is added. Calls for
/// the same producer, admin client or consumer group merge. When they contradict each other, the application doesn't start.
/// </remarks>
public static class AspireRocketMQExtensions
{
    /// <summary>Adds a <see cref="RocketMQProducer"/>, also as <see cref="IRocketMQProducer"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as a transaction checker.</param>
    public static void AddRocketMQProducer(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQProducerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? configureOptions = null
    ) => ServicesOf(builder).AddRocketMQProducer(builder.Configuration, connectionName, configureSettings, configureOptions);

    /// <summary>Adds a <see cref="RocketMQProducer"/> as a keyed service. The key is also the connection's name.</summary>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static void AddKeyedRocketMQProducer(
        this IHostApplicationBuilder builder,
        string name,
        Action<RocketMQProducerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? configureOptions = null
    ) => ServicesOf(builder).AddKeyedRocketMQProducer(builder.Configuration, name, configureSettings, configureOptions);

    /// <summary>
    /// Adds a consumer that runs with the application and passes each message to a new <typeparamref name="THandler"/> in its own scope.
    /// </summary>
    /// <typeparam name="THandler">The message handler.</typeparam>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static void AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler =>
        ServicesOf(builder).AddRocketMQConsumer<THandler>(builder.Configuration, connectionName, configureSettings, configureOptions);

    /// <summary>
    /// Adds a consumer that runs with the application and passes each message's payload to a new <typeparamref name="THandler"/> in its own
    /// scope.
    /// </summary>
    /// <typeparam name="THandler">The message handler.</typeparam>
    /// <typeparam name="TPayload">What the bodies hold.</typeparam>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static void AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler<TPayload> =>
        ServicesOf(builder)
            .AddRocketMQConsumer<THandler, TPayload>(builder.Configuration, connectionName, configureSettings, configureOptions);

    /// <summary>Adds a handler to a group, for the topic and tag of its payload's <see cref="RocketMQTopicAttribute"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
    [OverloadResolutionPriority(-1)]
    public static void AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IHostApplicationBuilder builder,
        string connectionName,
        string group,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler<TPayload> =>
        ServicesOf(builder).AddRocketMQConsumer<THandler, TPayload>(
            builder.Configuration, connectionName, group, configureSettings, configureOptions);

    /// <summary>Adds a <see cref="RocketMQAdmin"/>.</summary>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static void AddRocketMQAdmin(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQClientSettings>? configureSettings = null
    ) => ServicesOf(builder).AddRocketMQAdmin(builder.Configuration, connectionName, configureSettings);

    /// <summary>Adds a <see cref="RocketMQAdmin"/> as a keyed service. The key is also the connection's name.</summary>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static void AddKeyedRocketMQAdmin(
        this IHostApplicationBuilder builder,
        string name,
        Action<RocketMQClientSettings>? configureSettings = null
    ) => ServicesOf(builder).AddKeyedRocketMQAdmin(builder.Configuration, name, configureSettings);

    internal static IServiceCollection ServicesOf(IHostApplicationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Services;
    }
}
