using RocketAspire.Client.Consuming;

namespace RocketAspire.Client;

/// <summary>Which members of a group receive a message.</summary>
public enum MessageModel
{
    /// <summary>Each message goes to one member. The members share the queues, and the brokers store the group's progress.</summary>
    Clustering,

    /// <summary>
    /// Each message goes to every member. Each member stores its own progress. A member drops a failed message, unless it is orderly: it
    /// then retries the message without limit. There is no dead letter topic, so a member also drops a dead letter.
    /// </summary>
    Broadcasting,
}

/// <summary>Where a new group starts in a topic. Queues that are added to the topic later are read from their first message.</summary>
public enum ConsumeFromWhere
{
    /// <summary>
    /// Starts at the end of each queue. However, a queue whose first message the broker still has in memory is read from the beginning,
    /// except with <see cref="MessageModel.Broadcasting"/>. Use <see cref="NewOnly"/> to skip all existing messages.
    /// </summary>
    LastOffset,

    /// <summary>
    /// Starts at the oldest message that the broker still stores. Unlike the default, it also does so at a slave that lacks the group's
    /// offsets, without waiting for the master.
    /// </summary>
    FirstOffset,

    /// <summary>
    /// Starts at <see cref="RocketMQConsumerOptions.ConsumeFromTime"/>. As with <see cref="LastOffset"/>, a queue whose first message the
    /// broker still has in memory is read from the beginning, except with <see cref="MessageModel.Broadcasting"/>.
    /// </summary>
    Timestamp,

    /// <summary>
    /// Starts at the end of each queue, so the group receives only new messages. A broker that is down at the group's first start can
    /// deliver its older messages too.
    /// </summary>
    NewOnly,
}

/// <summary>The options of a <see cref="RocketMQConsumer"/>.</summary>
public sealed record RocketMQConsumerOptions : RocketMQEndpointOptions
{
    internal const int DefaultPrefetchCount = 1000;

    /// <summary>
    /// The topics to consume, with their filters. At least one is required, and each topic may occur only once. All members of a group must
    /// have the same subscriptions.
    /// </summary>
    public IReadOnlyList<TopicSubscription> Subscriptions { get; init; } = [];

    /// <summary>
    /// Whether the group's members share the messages or each receive all of them. The default is <see cref="MessageModel.Clustering"/>, in
    /// which they share them.
    /// </summary>
    public MessageModel MessageModel { get; init; }

    /// <summary>
    /// Whether the consumer handles the messages of each queue in order, one at a time. A lock at the broker keeps other members off the
    /// queue. By default, the consumer does so if a broker lists its group as ordered. RocketMQ 4, a proxy, and ACL 2.0 without the
    /// permission Get on the group don't tell that, so set it there.
    /// </summary>
    public bool? Orderly { get; init; }

    /// <summary>
    /// Whether the consumer uses pop mode, in which brokers hand out individual messages instead of assigning whole queues. Any number of
    /// members can then share the work, and higher priorities come first. With <see cref="Orderly"/>, a queue's next messages are delivered
    /// when the earlier ones are finished. Requires direct connections to RocketMQ 5 brokers. The default is false.
    /// </summary>
    public bool Pop { get; init; }

    /// <summary>
    /// How long the messages of a crashed consumer stay hidden from the rest of its group. Applies only with <see cref="Pop"/>. A running
    /// consumer renews this time while it holds a message. The default is 60 seconds.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1 second or more than 12 hours.</exception>
    public TimeSpan InvisibleTime { get; init => field = InvisibleTimes.Checked(value, nameof(InvisibleTime)); } = InvisibleTimes.Default;

    /// <summary>
    /// Whether the consumer also reads the retry topics of pop mode. Set it after you turn <see cref="Pop"/> off for a group, so that
    /// messages left unfinished in pop mode are still delivered. All members of the group need the same value. The default is false.
    /// </summary>
    public bool ReadPopRetries { get; init; }

    /// <summary>
    /// Where a new group starts reading. A group with stored progress continues from there. By default, a new group starts at the oldest
    /// stored message, and a broadcasting consumer at the end of each queue.
    /// </summary>
    public ConsumeFromWhere? ConsumeFromWhere { get; init; }

    /// <summary>
    /// The time from which a new group reads. Set it only with <see cref="ConsumeFromWhere.Timestamp"/>. The default is 30 minutes before
    /// the consumer starts.
    /// </summary>
    public DateTimeOffset? ConsumeFromTime { get; init; }

    /// <summary>The maximum number of handler calls that run in parallel. The default is 20.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int Concurrency { get; init => field = AtLeast(1, value); } = 20;

    /// <summary>
    /// Whether each handler call runs on a dedicated thread. Set it for handlers that block, for example in synchronous database calls: on
    /// the thread pool, they delay responses and heartbeats in the whole process. The default is false.
    /// </summary>
    public bool SynchronousHandlers { get; init; }

    /// <summary>
    /// The maximum number of messages in one call of a batch handler. The default is 1, or 32 with <c>AddRocketMQBatchConsumer</c>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int ConsumeBatchSize { get; init => field = AtLeast(1, value); } = 1;

    /// <summary>
    /// The number of messages that one pull asks for. The default is 32, which is also the most that brokers return by default.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int PullBatchSize { get; init => field = AtLeast(1, value); } = 32;

    /// <summary>
    /// The number of fetched but unfinished messages at which the consumer stops pulling from a queue. The default is 1,000. It has no
    /// effect with <see cref="Pop"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int PrefetchCount { get; init => field = AtLeast(1, value); } = DefaultPrefetchCount;

    /// <summary>
    /// The size in bytes of fetched but unfinished messages at which the consumer stops pulling from a queue. The default is 100 MiB. It
    /// has no effect with <see cref="Pop"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public long PrefetchBytes { get; init => field = AtLeast(1, value); } = 100L * 1024 * 1024;

    /// <summary>
    /// The unpacked size in bytes of fetched but unfinished messages, across all queues, at which the consumer stops pulling. A queue with
    /// no fetched messages may still pull from a reserve. The default is an eighth of the heap's limit, which the consumers of a process
    /// share, and at most 256 MiB. It has no effect with <see cref="Pop"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public long TotalPrefetchBytes { get; init => field = AtLeast(1, value); } = PrefetchBudget.DefaultBytes;

    /// <summary>
    /// Whether the consumer starts paused. It then joins the group and takes its queues, but delivers nothing until you call
    /// <see cref="RocketMQConsumer.Resume"/>. The default is false.
    /// </summary>
    public bool StartPaused { get; init; }

    /// <summary>
    /// The maximum distance, in messages, between a queue's oldest and newest unfinished message. Beyond it, the consumer stops pulling
    /// from the queue. Orderly consumers, those with <see cref="Pop"/>, and broadcasting ones without an <see cref="OffsetFile"/> ignore
    /// it. The default is 2,000.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int PrefetchSpan { get; init => field = AtLeast(1, value); } = 2000;

    /// <summary>
    /// How many times a failed message is retried before it moves to the dead letter topic. The default, null, uses the group's limit at
    /// the broker, normally 16, and is no limit if you set <see cref="Orderly"/> to true. A broadcasting consumer then drops the message.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public int? MaxReconsumeTimes { get; init => field = value is { } times ? AtLeast(0, times) : null; }

    /// <summary>
    /// The time limit for one handler call. When it expires, the handler's token is cancelled and the call counts as
    /// <see cref="ConsumeResult.RetryLater"/>. An orderly consumer instead waits for the cancelled handler and applies its result. The
    /// default is 15 minutes.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan ConsumeTimeout { get; init => field = Positive(value); } = TimeSpan.FromMinutes(15);

    /// <summary>
    /// How long an orderly consumer pauses a queue before it retries a failed message. By default, the pause doubles from 1 to at most 30
    /// seconds, and a message becomes a dead letter only after the time that its retries take in a plain group. With a value,
    /// <see cref="MaxReconsumeTimes"/> counts these pauses.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan? SuspendTime { get; init => field = value is { } time ? Positive(time) : null; }

    /// <summary>How long a broker may hold a pull open while the queue has no new messages. The default is 15 seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan PollTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How often the consumer stores its progress at the brokers or in <see cref="OffsetFile"/>. The default is 5 seconds.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan PersistInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How often the consumer recomputes its share of the queues, in addition to when members join or leave. The default is 20 seconds.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan RebalanceInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The strategy that assigns queues to the group's members. All members must use the same one. The default is
    /// <see cref="AllocateStrategies.Averagely"/>.
    /// </summary>
    public IAllocateStrategy AllocateStrategy { get; init; } = AllocateStrategies.Averagely;

    /// <summary>
    /// The interceptors that run before and after each handler call. The first one is the outermost. By default, there are none.
    /// </summary>
    public IReadOnlyList<IDeliveryInterceptor> Interceptors { get; init; } = [];

    /// <summary>
    /// An optional callback for queues that are newly assigned to this consumer. It runs before their first message is delivered, and gets
    /// the queues as <see cref="RocketMQConsumer.Assignment"/> lists them. It can't be combined with <see cref="Pop"/>.
    /// </summary>
    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesAssigned { get; init; }

    /// <summary>
    /// An optional callback for queues that this consumer gives up. It runs after their progress is stored and their delivery has stopped.
    /// In an orderly consumer, their handlers have finished, and other members get the queues only after the callback. Otherwise handlers
    /// may still be running, and the next owner receives those messages too. It can't be combined with <see cref="Pop"/>.
    /// </summary>
    /// <remarks>
    /// Even in an orderly consumer, a handler may still be running after a lost lock, an offset reset, or a stop that couldn't wait for it.
    /// After a lost lock, the consumer doesn't store the progress, and another member may already have the queue.
    /// </remarks>
    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesRevoked { get; init; }

    /// <summary>
    /// How long the consumer waits for one call of <see cref="QueuesAssigned"/> or <see cref="QueuesRevoked"/> before it cancels the call's
    /// token and continues. The default is 10 seconds.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan AssignmentTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The path of the file in which a broadcasting consumer stores its progress. By default, progress is kept only in memory, so each
    /// start begins at <see cref="ConsumeFromWhere"/>. If the file and its backup are damaged, the consumer logs that and starts there too.
    /// Other consumers ignore it.
    /// </summary>
    public string? OffsetFile { get; init; }

    /// <summary>
    /// The serializer that reads the payloads of received messages. The default is JSON. With dependency injection, a registered
    /// <see cref="IPayloadSerializer"/> replaces that default.
    /// </summary>
    /// <exception cref="ArgumentNullException">The value is null.</exception>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;

    /// <summary>Null: one handler gets all messages.</summary>
    internal IHandlerRoutes? Routes { get; init; }
}
