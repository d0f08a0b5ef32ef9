using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds consumers of one topic and consumers of batches to an application.</summary>
/// <remarks>Settings come from the same places as with <see cref="AspireRocketMQExtensions"/>.</remarks>
public static class AspireRocketMQConsumerExtensions
{
    /// <summary>Adds a consumer of one topic that passes each message to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
    public static void AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IHostApplicationBuilder builder,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQConsumer<THandler>(
            builder.Configuration, connectionName, group, topic, tags, configureSettings, configureOptions);

    /// <summary>Adds a consumer of one topic that passes each message's payload to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
    public static void AddRocketMQConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IHostApplicationBuilder builder,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQMessageHandler<TPayload> =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQConsumer<THandler, TPayload>(
            builder.Configuration, connectionName, group, topic, tags, configureSettings, configureOptions);

    /// <summary>Adds a consumer that passes up to 32 messages at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
    public static void AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQBatchConsumer<THandler>(
            builder.Configuration, connectionName, configureSettings, configureOptions);

    /// <summary>Adds a consumer of one topic that passes up to 32 messages at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
    public static void AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IHostApplicationBuilder builder,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQBatchConsumer<THandler>(
            builder.Configuration, connectionName, group, topic, tags, configureSettings, configureOptions);

    /// <summary>Adds a consumer that passes up to 32 payloads at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
    public static void AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler<TPayload> =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQBatchConsumer<THandler, TPayload>(
            builder.Configuration, connectionName, configureSettings, configureOptions);

    /// <summary>Adds a consumer of one topic that passes up to 32 payloads at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
    public static void AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IHostApplicationBuilder builder,
        string connectionName,
        string group,
        string topic,
        string tags = "*",
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler<TPayload> =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQBatchConsumer<THandler, TPayload>(
            builder.Configuration, connectionName, group, topic, tags, configureSettings, configureOptions);

    /// <summary>Adds a batch handler to a group, for the topic and tag of its payload's <see cref="RocketMQTopicAttribute"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
    [OverloadResolutionPriority(-1)]
    public static void AddRocketMQBatchConsumer<[DynamicallyAccessedMembers(PublicConstructors)] THandler, TPayload>(
        this IHostApplicationBuilder builder,
        string connectionName,
        string group,
        Action<RocketMQConsumerSettings>? configureSettings = null,
        Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? configureOptions = null
    )
        where THandler : class, IRocketMQBatchHandler<TPayload> =>
        AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQBatchConsumer<THandler, TPayload>(
            builder.Configuration, connectionName, group, configureSettings, configureOptions);
}
