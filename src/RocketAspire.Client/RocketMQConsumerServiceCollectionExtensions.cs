using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RocketAspire.Client;
using RocketAspire.Client.Handlers;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds single-topic consumers and batch consumers to a service collection.</summary>
/// <remarks>For the sources of the settings, see <see cref="Hosting.AspireRocketMQExtensions"/>.</remarks>
public static class RocketMQConsumerServiceCollectionExtensions
{
    /// <summary>
    /// Adds a consumer of one topic that runs with the application and passes each message to a scoped <typeparamref name="THandler"/>.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic to consume. It replaces any subscriptions in the configuration.</param>
    /// <param name="tags">The tags to receive, joined by <c>||</c>. The default, <c>*</c>, selects all messages.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">
    /// The connection name, the group or the topic is null or blank, or <paramref name="tags"/> is null.
    /// </exception>
    public static IServiceCollection AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler =>
        services.AddRocketMQConsumer<THandler>(
            configuration, connectionName, Subscribe(group, topic, tags) + configureSettings, configureOptions);

    /// <summary>
    /// Adds a consumer of one topic that deserializes each message and passes the payload to a scoped <typeparamref name="THandler"/>.
    /// Bodies are JSON by default. A message that can't be deserialized moves to the dead letter topic without retries.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic to consume. It replaces any subscriptions in the configuration.</param>
    /// <param name="tags">
    /// The tags to receive, joined by <c>||</c>. The default, <c>*</c>, selects all messages, unless the
    /// <see cref="RocketMQTopicAttribute"/> on <typeparamref name="TPayload"/> has a tag. The handler then gets no messages with other
    /// tags.
    /// </param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">
    /// The connection name, the group or the topic is null or blank, or <paramref name="tags"/> is null.
    /// </exception>
    public static IServiceCollection AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler<TPayload> =>
        services.AddRocketMQConsumer<THandler, TPayload>(
            configuration, connectionName, Subscribe(group, topic, tags) + configureSettings, configureOptions);

    /// <summary>
    /// Adds a consumer that passes batches of messages to a scoped <typeparamref name="THandler"/>. The settings supply the group and the
    /// topics. A batch has up to 32 messages, unless you change <c>ConsumeBatchSize</c> in the options.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    public static IServiceCollection AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler
    {
        services.TryAddScoped<THandler>();
        ConsumerRegistration.Add(
            services, configuration, connectionName, configureSettings, configureOptions, HandlerType.OfBatches<THandler>());
        return services;
    }

    /// <summary>
    /// Adds a consumer of one topic that passes batches of messages to a scoped <typeparamref name="THandler"/>. A batch has up to 32
    /// messages, unless you change <c>ConsumeBatchSize</c> in the options.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic to consume. It replaces any subscriptions in the configuration.</param>
    /// <param name="tags">The tags to receive, joined by <c>||</c>. The default, <c>*</c>, selects all messages.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">
    /// The connection name, the group or the topic is null or blank, or <paramref name="tags"/> is null.
    /// </exception>
    public static IServiceCollection AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler =>
        services.AddRocketMQBatchConsumer<THandler>(
            configuration, connectionName, Subscribe(group, topic, tags) + configureSettings, configureOptions);

    /// <summary>
    /// Adds a consumer that passes batches of deserialized payloads to a scoped <typeparamref name="THandler"/>. A batch has up to 32
    /// payloads, unless you change <c>ConsumeBatchSize</c> in the options.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    public static IServiceCollection AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler<TPayload>
    {
        services.TryAddScoped<THandler>();
        ConsumerRegistration.Add(
            services, configuration, connectionName, configureSettings, configureOptions, HandlerType.OfBatches<THandler, TPayload>());
        return services;
    }

    /// <summary>
    /// Adds a consumer of one topic that passes batches of deserialized payloads to a scoped <typeparamref name="THandler"/>. A batch has
    /// up to 32 payloads, unless you change <c>ConsumeBatchSize</c> in the options.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic to consume. It replaces any subscriptions in the configuration.</param>
    /// <param name="tags">
    /// The tags to receive, joined by <c>||</c>. The default, <c>*</c>, selects all messages, unless the
    /// <see cref="RocketMQTopicAttribute"/> on <typeparamref name="TPayload"/> has a tag. The handler then gets no messages with other
    /// tags.
    /// </param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <param name="configureOptions">Returns a changed copy of the options. Use it for options without a setting.</param>
    /// <exception cref="ArgumentException">
    /// The connection name, the group or the topic is null or blank, or <paramref name="tags"/> is null.
    /// </exception>
    public static IServiceCollection AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler<TPayload> =>
        services.AddRocketMQBatchConsumer<THandler, TPayload>(
            configuration, connectionName, Subscribe(group, topic, tags) + configureSettings, configureOptions);

    /// <summary>
    /// Adds a batch handler to a consumer group. The <see cref="RocketMQTopicAttribute"/> on <typeparamref name="TPayload"/> supplies the
    /// topic and the tag. A batch has up to 32 payloads, unless you change <c>ConsumeBatchSize</c> in the options.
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
    public static IServiceCollection AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IServiceCollection services,
        IConfiguration configuration,
        string connectionName,
        string group,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler<TPayload> =>
        services.AddRocketMQBatchConsumer<THandler, TPayload>(
            configuration, connectionName, Join(group) + configureSettings, configureOptions);

    private static Action<RocketMQConsumerSettings> Subscribe(string group, string topic, string tags)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(group);
        ArgumentException.ThrowIfNullOrWhiteSpace(topic);
        ArgumentNullException.ThrowIfNull(tags);
        return settings =>
        {
            settings.Group = group;
            // All consumers of a connection share its section, whose subscriptions are those of another group.
            settings.Subscriptions.Clear();
            settings.Subscriptions.Add(new() { Topic = topic, Expression = tags });
        };
    }

    internal static Action<RocketMQConsumerSettings> Join(string group)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(group);
        return settings =>
        {
            // All consumers of a connection share its section, whose subscriptions may be those of another group.
            if (settings.Group != group) settings.Subscriptions.Clear();
            settings.Group = group;
        };
    }
}
