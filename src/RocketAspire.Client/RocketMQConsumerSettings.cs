using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Client;

/// <summary>The settings of a consumer that <c>AddRocketMQConsumer</c> or <c>AddRocketMQBatchConsumer</c> adds.</summary>
public sealed class RocketMQConsumerSettings : RocketMQClientSettings, IGroupSettings
{
    /// <summary>The consumer group. Required.</summary>
    public string? Group { get; set; }

    /// <summary>
    /// The topics to consume, with their filters. At least one is required, unless the payload type has a
    /// <see cref="RocketMQTopicAttribute"/>.
    /// </summary>
    public IList<RocketMQSubscriptionSettings> Subscriptions { get; } = [];

    /// <inheritdoc cref="RocketMQConsumerOptions.Orderly"/>
    public bool? Orderly { get; set => field = value is null ? null : Assign(value); }

    /// <inheritdoc cref="RocketMQConsumerOptions.Pop"/>
    public bool Pop { get; set => field = Assign(value); }

    /// <summary>
    /// How long the messages of a crashed consumer stay hidden from the rest of its group. Applies only with <see cref="Pop"/>. The default
    /// is 60 seconds, and the range is 1 second to 12 hours. Any other value keeps the consumer from starting.
    /// </summary>
    public TimeSpan? InvisibleTime { get; set; }

    /// <inheritdoc cref="RocketMQConsumerOptions.ReadPopRetries"/>
    public bool ReadPopRetries { get; set; }

    /// <summary>
    /// Whether every member of the group receives every message. The consumer then has no dead letter topic, and drops failed messages
    /// unless you set <see cref="Orderly"/>. It forgets its progress at a restart, unless you set <c>OffsetFile</c> in the options. The
    /// default is false: the members share the messages.
    /// </summary>
    public bool Broadcasting { get; set; }

    /// <summary>
    /// Where a new group starts reading. A group with stored progress continues from there. By default, a new group starts at the oldest
    /// stored message, and a broadcasting consumer at the end of each queue.
    /// </summary>
    public ConsumeFromWhere? ConsumeFromWhere { get; set => field = value is null ? null : Assign(value); }

    /// <summary>
    /// The maximum number of handler calls that run in parallel, not counting those that have exceeded <see cref="ConsumeTimeout"/>. The
    /// default is 20. A value below 1 keeps the consumer from starting.
    /// </summary>
    public int? Concurrency { get; set => field = value is null ? null : Assign(value); }

    /// <summary>
    /// Whether each handler call runs on a dedicated thread instead of the thread pool. Set it for handlers that block. The default is
    /// false.
    /// </summary>
    public bool SynchronousHandlers { get; set; }

    /// <summary>
    /// The number of fetched but unfinished messages at which the consumer stops fetching from a queue. The default is 1,000. A value below
    /// 1 keeps the consumer from starting. It has no effect with <see cref="Pop"/>.
    /// </summary>
    public int? PrefetchCount { get; set; }

    /// <summary>
    /// How many times a failed message is retried before it moves to the dead letter topic. The default is the group's limit at the broker,
    /// normally 16, or no limit if you set <see cref="Orderly"/> to true. A negative value keeps the consumer from starting. It has no
    /// effect with <see cref="Broadcasting"/>.
    /// </summary>
    public int? MaxReconsumeTimes { get; set => field = value is null ? null : Assign(value); }

    /// <summary>
    /// The time limit for one handler call. When it expires, the handler's token is cancelled and the call counts as failed. An orderly
    /// consumer instead waits for the cancelled handler and applies its result. The default is 15 minutes. Zero or a negative value keeps
    /// the consumer from starting.
    /// </summary>
    public TimeSpan? ConsumeTimeout { get; set; }

    /// <summary>The outermost one first.</summary>
    internal List<Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>>> Middleware { get; } =
        [];

    /// <summary>The check that UseInbox adds, or none. It runs inside all middleware, and so sees each call of the handler.</summary>
    internal List<Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>>> InboxChecks { get; } =
        [];

    /// <summary>Whether the handler stays out of the service's inbox.</summary>
    internal bool DeclinesInbox { get; set; }

    /// <summary>Registers the classes of the middleware, which the container then checks and disposes as it does handlers.</summary>
    internal Action<IServiceCollection>? AddMiddlewareServices { get; private set; }

    /// <summary>Registers what a middleware needs beside its class, such as a hosted service.</summary>
    internal void AddServices(Action<IServiceCollection> add) => AddMiddlewareServices += add;

    /// <summary>Adds middleware that runs around this registration's handler. The middleware that you add first is the outermost.</summary>
    /// <typeparam name="T">The middleware. It is registered as a scoped service, unless the application registers it itself.</typeparam>
    /// <returns>These settings, for chaining.</returns>
    public RocketMQConsumerSettings Use<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>()
        where T : class, IRocketMQMiddleware
    {
        AddMiddlewareServices += static services => services.TryAddScoped<T>();
        // Configuration that is added after the registration can select a class that the container doesn't have.
        return Use(static (context, next, token) =>
            ActivatorUtilities.GetServiceOrCreateInstance<T>(context.Services).InvokeAsync(context, next, token));
    }

    /// <summary>
    /// Adds a function as middleware that runs around this registration's handler. The middleware that you add first is the outermost.
    /// </summary>
    /// <param name="middleware">A function that works like <see cref="IRocketMQMiddleware.InvokeAsync"/>.</param>
    /// <returns>These settings, for chaining.</returns>
    /// <exception cref="ArgumentNullException"><paramref name="middleware"/> is null.</exception>
    public RocketMQConsumerSettings Use(
        Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>> middleware)
    {
        ArgumentNullException.ThrowIfNull(middleware);
        Middleware.Add(middleware);
        return this;
    }
}

/// <summary>A topic to consume, and the filter that selects its messages.</summary>
public sealed class RocketMQSubscriptionSettings
{
    /// <summary>The topic's name without its namespace. Required.</summary>
    public string Topic { get; set; } = "";

    /// <summary>
    /// The filter: tags joined by <c>||</c>, or an SQL92 expression. The default, <c>*</c>, selects all messages. Unless the filter names
    /// tags, a handler whose payload type has a tag gets no messages with other tags.
    /// </summary>
    public string Expression { get; set; } = "*";

    /// <summary>The language of <see cref="Expression"/>: <c>TAG</c> or <c>SQL92</c>. The default is <c>TAG</c>.</summary>
    public string ExpressionType { get; set; } = "TAG";

    /// <summary>It comes from the configuration or a connection string, and so describes the whole group instead of one handler.</summary>
    internal bool IsDeclared { get; set; }

    internal TopicSubscription ToSubscription() =>
        ExpressionType.ToUpperInvariant() switch
        {
            "TAG" => TopicSubscription.Tags(
                Topic,
                Expression is "*" or ""
                    ? []
                    : Expression.Split("||", StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            ),
            "SQL92" => TopicSubscription.Sql(Topic, Expression),
            _ => throw new InvalidOperationException(
                $"subscription to {Topic}: ExpressionType '{ExpressionType}' is not allowed; allowed: TAG, SQL92"
            ),
        };
}
