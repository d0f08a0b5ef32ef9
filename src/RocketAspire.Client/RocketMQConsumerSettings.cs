using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Client;

/// <summary>Settings of a consumer.</summary>
public sealed class RocketMQConsumerSettings : RocketMQClientSettings, IGroupSettings
{
    /// <summary>The consumer group; required.</summary>
    public string? Group { get; set; }

    /// <summary>The topics to consume; at least one.</summary>
    public IList<RocketMQSubscriptionSettings> Subscriptions { get; } = [];

    /// <summary>Consumes the messages of each queue in order, one at a time.</summary>
    public bool Orderly { get; set => field = Assign(value); }

    /// <inheritdoc cref="RocketMQConsumerOptions.Pop"/>
    public bool Pop { get; set => field = Assign(value); }

    /// <summary>With <see cref="Pop"/>: how long the messages of a crashed consumer stay hidden from the others; null: 60 s.</summary>
    public TimeSpan? InvisibleTime { get; set; }

    /// <inheritdoc cref="RocketMQConsumerOptions.ReadPopRetries"/>
    public bool ReadPopRetries { get; set; }

    /// <summary>Delivers all messages to each member of the group.</summary>
    public bool Broadcasting { get; set; }

    /// <summary>Where a new group starts.</summary>
    public ConsumeFromWhere ConsumeFromWhere { get; set => field = Assign(value); }

    /// <summary>The number of handlers that run in parallel; null: 20.</summary>
    public int? Concurrency { get; set => field = value is null ? null : Assign(value); }

    /// <summary>Runs each handler on a thread of its own, for handlers that block.</summary>
    public bool SynchronousHandlers { get; set; }

    /// <summary>The number of unfinished messages at which the consumer stops fetching from a queue; null: 1000.</summary>
    public int? PrefetchCount { get; set; }

    /// <summary>The number of retries before a message moves to the dead letter topic.</summary>
    public int? MaxReconsumeTimes { get; set => field = value is null ? null : Assign(value); }

    /// <summary>The handler's timeout; null: 15 minutes.</summary>
    public TimeSpan? ConsumeTimeout { get; set; }

    /// <summary>The outermost one first.</summary>
    internal List<Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>>> Middleware { get; } =
        [];

    /// <summary>Registers the classes of the middleware, which the container then checks and disposes as it does handlers.</summary>
    internal Action<IServiceCollection>? AddMiddlewareServices { get; private set; }

    /// <summary>Registers what a middleware needs beside its class, such as a hosted service.</summary>
    internal void AddServices(Action<IServiceCollection> add) => AddMiddlewareServices += add;

    /// <summary>Runs middleware around this registration's handler. The first one that is added is the outermost.</summary>
    /// <typeparam name="T">Becomes a scoped service, unless the application registers it itself.</typeparam>
    public RocketMQConsumerSettings Use<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>()
        where T : class, IRocketMQMiddleware
    {
        AddMiddlewareServices += static services => services.TryAddScoped<T>();
        // Configuration that is added after the registration can select a class that the container doesn't have.
        return Use(static (context, next, token) =>
            ActivatorUtilities.GetServiceOrCreateInstance<T>(context.Services).InvokeAsync(context, next, token));
    }

    /// <summary>Like <see cref="Use{T}"/>, with a function in the place of <see cref="IRocketMQMiddleware.InvokeAsync"/>.</summary>
    public RocketMQConsumerSettings Use(
        Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>> middleware)
    {
        ArgumentNullException.ThrowIfNull(middleware);
        Middleware.Add(middleware);
        return this;
    }
}

/// <summary>A topic and its filter.</summary>
public sealed class RocketMQSubscriptionSettings
{
    public string Topic { get; set; } = "";

    /// <summary>Tags joined by <c>||</c>, <c>*</c> for all messages, or an SQL92 expression.</summary>
    public string Expression { get; set; } = "*";

    /// <summary>TAG or SQL92.</summary>
    public string ExpressionType { get; set; } = "TAG";

    /// <summary>It comes from the configuration or a connection string, and so describes the whole group instead of one handler.</summary>
    internal bool IsDeclared { get; set; }

    /// <exception cref="InvalidOperationException">The type of the expression is unknown.</exception>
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
