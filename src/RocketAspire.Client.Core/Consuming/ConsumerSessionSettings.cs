using RocketAspire.Client.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>The settings of a <see cref="GroupSession"/>. Names include the namespace.</summary>
internal sealed record ConsumerSessionSettings
{
    public required string Group { get; init; }

    public required MessageModel Model { get; init; }

    /// <summary>Null: the member follows its group.</summary>
    public bool? Orderly { get; init; } = false;

    /// <summary>CONSUME_PASSIVELY, CONSUME_ACTIVELY or CONSUME_POP.</summary>
    public required string ConsumeType { get; init; }

    public required IReadOnlyList<SubscriptionData> Subscriptions { get; init; }

    public required FetchSettings Fetch { get; init; }

    /// <summary>Null: the consumer pops, or the application selects the queues itself.</summary>
    public RebalanceSettings? Rebalance { get; init; }

    public TimeSpan PersistInterval { get; init; }

    public int Concurrency { get; init; } = 1;

    /// <summary>Broadcasting only: the file that stores the progress; null: memory.</summary>
    public string? OffsetFile { get; init; }

    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesAssigned { get; init; }

    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesRevoked { get; init; }

    public TimeSpan AssignmentTimeout { get; init; }

    /// <summary>Each subscription includes the topics in which brokers keep the retries of a popping group.</summary>
    public bool ReadsPopRetries { get; init; }

    /// <summary>Pop only: how long brokers hide a message.</summary>
    public TimeSpan InvisibleTime { get; init; }

    /// <summary>Pop only: the first Lite topics of the only subscribed topic; null: the topics are ordinary ones.</summary>
    public IReadOnlyList<string>? LiteTopics { get; init; }

    public static ConsumerSessionSettings Of(RocketMQConsumerOptions options, string group)
    {
        var clustering = options.MessageModel == MessageModel.Clustering;
        var subscriptions = SubscriptionBuilder.Build(options.Subscriptions, options.Namespace, clustering ? group : null, options.Time);
        var readsPopRetries = options is { ReadPopRetries: true, Pop: false };
        if (readsPopRetries) subscriptions.AddRange([.. SubscriptionBuilder.PopRetries(subscriptions, group)]);
        return new()
        {
            Group = group,
            Model = options.MessageModel,
            Orderly = options.Orderly,
            ConsumeType = options.Pop ? "CONSUME_POP" : "CONSUME_PASSIVELY",
            Subscriptions = subscriptions,
            ReadsPopRetries = readsPopRetries,
            Fetch = new FetchSettings(
                group,
                options.Namespace,
                options.PullBatchSize,
                options.PrefetchCount,
                options.PrefetchBytes,
                options.TotalPrefetchBytes,
                // The span limits what a restart repeats. Without offsets it would only let one failing message stop its queue.
                clustering || options.OffsetFile is not null ? options.PrefetchSpan : int.MaxValue,
                options.PollTimeout,
                NotesProgress: true,
                CommitsByPull: clustering,
                options.ConsumeFromWhere ?? (clustering ? null : ConsumeFromWhere.LastOffset),
                options.ConsumeFromTime ?? options.Time.GetUtcNow().AddMinutes(-30))
            {
                Routes = options.Routes,
                SendsSql = !clustering,
            },
            Rebalance = options.Pop ? null
                : new RebalanceSettings(options.MessageModel, options.AllocateStrategy, options.RebalanceInterval),
            PersistInterval = options.PersistInterval,
            Concurrency = options.Concurrency,
            OffsetFile = clustering ? null : options.OffsetFile,
            QueuesAssigned = options.QueuesAssigned,
            QueuesRevoked = options.QueuesRevoked,
            AssignmentTimeout = options.AssignmentTimeout,
            InvisibleTime = options.InvisibleTime,
        };
    }

    public static ConsumerSessionSettings Of(RocketMQReceiverOptions options)
    {
        var group = Namespaces.Wrap(options.Namespace, options.Group);
        // Lite topics have no retry topic.
        var (wanted, retryGroup) = options.LiteParent is { } parent ? ([parent], null) : (options.Subscriptions, group);
        var from = options.ConsumeFromTime ?? options.Time.GetUtcNow().AddMinutes(-30);
        return new()
        {
            Group = group,
            Model = MessageModel.Clustering,
            // Lite topics always arrive in order.
            Orderly = options.LiteParent is null ? options.Orderly : options.Orderly ?? false,
            ConsumeType = "CONSUME_POP",
            Subscriptions = SubscriptionBuilder.Build(wanted, options.Namespace, retryGroup, options.Time),
            InvisibleTime = options.InvisibleTime,
            LiteTopics = options.LiteParent is null ? null : options.LiteTopics,
            // A receiver buffers nothing.
            Fetch = new(group, options.Namespace, 0, 0, 0, 0, 0, TimeSpan.Zero, false, false, options.ConsumeFromWhere, from),
        };
    }
}
