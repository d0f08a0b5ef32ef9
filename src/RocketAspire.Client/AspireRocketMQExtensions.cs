using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds RocketMQ producers, consumers and admin clients with health checks, traces and metrics to an application.</summary>
/// <remarks>
/// Settings are read in this order, and later sources override earlier ones: the section <c>Aspire:RocketMQ:Client</c>, the section
/// <c>Aspire:RocketMQ:Client:NAME</c>, the connection string NAME, then code. They are validated when the client is created, not when it is
/// added. Repeated calls for the same producer, admin client or consumer group are merged. If they contradict each other, the application
/// doesn't start. An identical consumer call adds a second member to the group, and broadcasting consumers merge only if they share an
/// <c>OffsetFile</c>.
/// </remarks>
public static class AspireRocketMQExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="RocketMQProducer"/>, also as <see cref="IRocketMQProducer"/>, with a health check, traces and
    /// metrics.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    public static void AddRocketMQProducer(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQProducerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? configureOptions = null
    ) => ServicesOf(builder).AddRocketMQProducer(builder.Configuration, connectionName, configureSettings, configureOptions);

    /// <summary>
    /// Registers a <see cref="RocketMQProducer"/> as a keyed singleton, so that an application can have several producers.
    /// </summary>
    /// <param name="name">The service key, which is also the name of the connection string.</param>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static void AddKeyedRocketMQProducer(
        this IHostApplicationBuilder builder,
        string name,
        Action<RocketMQProducerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? configureOptions = null
    ) => ServicesOf(builder).AddKeyedRocketMQProducer(builder.Configuration, name, configureSettings, configureOptions);

    /// <summary>
    /// Adds a consumer that runs with the application and passes each message to a scoped <typeparamref name="THandler"/>. The settings
    /// supply the group and the topics.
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
    /// Adds a consumer that runs with the application, deserializes each message and passes the payload to a scoped
    /// <typeparamref name="THandler"/>. The settings supply the group. The topics come from the settings, or from a
    /// <see cref="RocketMQTopicAttribute"/> on <typeparamref name="TPayload"/>. Bodies are JSON by default. A message that can't be
    /// deserialized moves to the dead letter topic without retries.
    /// </summary>
    /// <typeparam name="THandler">The message handler.</typeparam>
    /// <typeparam name="TPayload">The type to which message bodies are deserialized.</typeparam>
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

    /// <summary>
    /// Registers a singleton <see cref="RocketMQAdmin"/>, which inspects and changes the cluster's topics, groups and brokers.
    /// </summary>
    /// <inheritdoc cref="AddRocketMQProducer"/>
    public static void AddRocketMQAdmin(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQClientSettings>? configureSettings = null
    ) => ServicesOf(builder).AddRocketMQAdmin(builder.Configuration, connectionName, configureSettings);

    /// <summary>Registers a <see cref="RocketMQAdmin"/> as a keyed singleton, so that an application can manage several clusters.</summary>
    /// <param name="name">The service key, which is also the name of the connection string.</param>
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
