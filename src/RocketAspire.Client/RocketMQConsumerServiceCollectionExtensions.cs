using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RocketAspire.Client;
using RocketAspire.Client.Handlers;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds consumers of one topic and consumers of batches to a collection of services.</summary>
/// <remarks>Settings come from the same places as with <see cref="Hosting.AspireRocketMQExtensions"/>.</remarks>
public static class RocketMQConsumerServiceCollectionExtensions
{
    /// <summary>Adds a consumer of one topic that passes each message to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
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

    /// <summary>Adds a consumer of one topic that passes each message's payload to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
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

    /// <summary>Adds a consumer that passes up to 32 messages at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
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

    /// <summary>Adds a consumer of one topic that passes up to 32 messages at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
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

    /// <summary>Adds a consumer that passes up to 32 payloads at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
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

    /// <summary>Adds a consumer of one topic that passes up to 32 payloads at once to a new <typeparamref name="THandler"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="topic">The topic. It replaces the subscriptions of the configuration.</param>
    /// <param name="tags">Tags joined by <c>||</c>, or <c>*</c> for all messages.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting, such as <c>ConsumeBatchSize</c>.</param>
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

    /// <summary>Adds a batch handler to a group, for the topic and tag of its payload's <see cref="RocketMQTopicAttribute"/>.</summary>
    /// <param name="connectionName">The connection string's name, as the AppHost calls the cluster.</param>
    /// <param name="group">The consumer group.</param>
    /// <param name="configureSettings">Changes the settings last.</param>
    /// <param name="configureOptions">Changes options that have no setting.</param>
    [OverloadResolutionPriority(-1)]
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
