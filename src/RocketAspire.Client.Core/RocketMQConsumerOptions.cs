using RocketAspire.Client.Consuming;

namespace RocketAspire.Client;

/// <summary>Which members of a group receive a message.</summary>
public enum MessageModel
{
    /// <summary>One member: the group distributes the queues among its members, and the brokers store the progress.</summary>
    Clustering,

    /// <summary>Every member: each stores its own progress, and failed messages are not retried.</summary>
    Broadcasting,
}

/// <summary>Where a new group starts in a topic. Queues that are added to the topic later are read from their first message.</summary>
public enum ConsumeFromWhere
{
    /// <summary>At the end. By the broker's rule, a queue that still contains its first message is read from the start.</summary>
    LastOffset,

    /// <summary>At the oldest available message.</summary>
    FirstOffset,

    /// <summary>
    /// At <see cref="RocketMQConsumerOptions.ConsumeFromTime"/>. As with <see cref="LastOffset"/>, a queue that still contains its first
    /// message is read from the start.
    /// </summary>
    Timestamp,

    /// <summary>At the end, even in a queue that still contains its first message: only new messages.</summary>
    NewOnly,
}

/// <summary>Settings of a consumer. The defaults are those of Apache's client, where it has the setting.</summary>
public sealed record RocketMQConsumerOptions : RocketMQEndpointOptions
{
    internal const int DefaultPrefetchCount = 1000;

    /// <summary>At least one subscription, with each topic once. All members of a group must have the same subscriptions.</summary>
    public IReadOnlyList<TopicSubscription> Subscriptions { get; init; } = [];

    public MessageModel MessageModel { get; init; }

    /// <summary>
    /// Consumes the messages of each queue in order, one at a time. A lock at the broker assigns each queue to one member at a time.
    /// </summary>
    public bool Orderly { get; init; }

    /// <summary>
    /// Consumes by pop: the brokers hand out single messages instead of whole queues, higher priorities first, so that any number of
    /// members share the work. Needs direct connections to brokers of RocketMQ 5. With <see cref="Orderly"/>, a queue's next messages come
    /// when those before them are finished.
    /// </summary>
    public bool Pop { get; init; }

    /// <summary>
    /// <see cref="Pop"/> only: how long the messages of a crashed consumer stay hidden from the others. The consumer renews this time while
    /// it has a message. From 1 s to 12 h; Apache: 60 s.
    /// </summary>
    public TimeSpan InvisibleTime { get; init => field = InvisibleTimes.Checked(value, nameof(InvisibleTime)); } = InvisibleTimes.Default;

    /// <summary>
    /// For a group that changes from <see cref="Pop"/> back to queues: also reads the topics in which brokers keep the messages that were
    /// popped and never finished. All members of the group need the same value.
    /// </summary>
    public bool ReadPopRetries { get; init; }

    public ConsumeFromWhere ConsumeFromWhere { get; init; }

    /// <summary>
    /// The start for <see cref="ConsumeFromWhere.Timestamp"/>; null: half an hour before the consumer's start, as in Apache's client.
    /// </summary>
    public DateTimeOffset? ConsumeFromTime { get; init; }

    /// <summary>The number of handlers that run in parallel. Apache: 20.</summary>
    public int Concurrency { get; init => field = AtLeast(1, value); } = 20;

    /// <summary>
    /// Set it when handlers block their thread, by synchronous database calls for example: each then runs on a thread of its own. On the
    /// thread pool, blocked handlers delay answers and heartbeats of the whole process.
    /// </summary>
    public bool SynchronousHandlers { get; init; }

    /// <summary>The maximum number of messages per call of a batch handler.</summary>
    public int ConsumeBatchSize { get; init => field = AtLeast(1, value); } = 1;

    /// <summary>The number of messages that one pull requests. Brokers return up to 32 by default.</summary>
    public int PullBatchSize { get; init => field = AtLeast(1, value); } = 32;

    /// <summary>The number of unfinished messages at which the consumer stops pulling from a queue. Apache: 1000.</summary>
    public int PrefetchCount { get; init => field = AtLeast(1, value); } = DefaultPrefetchCount;

    /// <summary>The bytes of unfinished messages at which the consumer stops pulling from a queue. Apache: 100 MiB.</summary>
    public long PrefetchBytes
    {
        get;
        init => field = value >= 1 ? value : throw new ArgumentOutOfRangeException(nameof(PrefetchBytes), value, "must be at least 1");
    } = 100L * 1024 * 1024;

    /// <summary>
    /// The bytes of unfinished messages in all queues together at which the consumer stops pulling. A queue without messages may still
    /// pull once, so that full queues never stop the others. Apache has such a limit per topic, which is off by default.
    /// </summary>
    public long TotalPrefetchBytes
    {
        get;
        init => field = value >= 1 ? value : throw new ArgumentOutOfRangeException(nameof(TotalPrefetchBytes), value, "must be at least 1");
    } = 256L * 1024 * 1024;

    /// <summary>Joins the group and takes its queues, but delivers nothing until <see cref="RocketMQConsumer.Resume"/>.</summary>
    public bool StartPaused { get; init; }

    /// <summary>
    /// Concurrent consumers only: the maximum distance between a queue's first and last unfinished message, in messages. Apache: 2000.
    /// </summary>
    public int PrefetchSpan { get; init => field = AtLeast(1, value); } = 2000;

    /// <summary>
    /// The number of retries before a message moves to the dead letter topic. Null: 16, or unlimited in an orderly consumer. Apache: -1 for
    /// null.
    /// </summary>
    public int? MaxReconsumeTimes { get; init => field = value is { } times ? AtLeast(0, times) : null; }

    /// <summary>The handler's timeout. Then its token is cancelled, and the message is delivered again. Apache: 15 minutes.</summary>
    public TimeSpan ConsumeTimeout { get; init => field = Positive(value); } = TimeSpan.FromMinutes(15);

    /// <summary>How long an orderly queue pauses after a failure. Apache: 1 s.</summary>
    public TimeSpan SuspendTime { get; init => field = Positive(value); } = TimeSpan.FromSeconds(1);

    /// <summary>How long a broker may hold a pull while the queue has no new messages. Apache: 15 s.</summary>
    public TimeSpan PollTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(15);

    /// <summary>The interval at which the progress is stored at the brokers or in the file. Apache: 5 s.</summary>
    public TimeSpan PersistInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(5);

    /// <summary>The interval of regular rebalancing. Apache: 20 s.</summary>
    public TimeSpan RebalanceInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(20);

    /// <summary>The assignment of queues to members; must be the same in all members of a group.</summary>
    public IAllocateStrategy AllocateStrategy { get; init; } = AllocateStrategies.Averagely;

    /// <summary>Called around each handler call, the first one outermost.</summary>
    public IReadOnlyList<IDeliveryInterceptor> Interceptors { get; init; } = [];

    /// <summary>
    /// Called with new queues before their first message. Queues have the names of <see cref="RocketMQConsumer.Assignment"/>.
    /// </summary>
    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesAssigned { get; init; }

    /// <summary>
    /// Called with queues that this consumer gives up: it has stored their progress and passes on no more messages of them. When consuming
    /// in order, no handler works on their messages, and other members get the queues only after this call. Otherwise handlers may still
    /// run, and the next owner also gets their messages.
    /// </summary>
    public Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask>? QueuesRevoked { get; init; }

    /// <summary>
    /// How long the consumer waits for one call of <see cref="QueuesAssigned"/> or <see cref="QueuesRevoked"/>. Then it cancels the call's
    /// token and continues.
    /// </summary>
    public TimeSpan AssignmentTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Broadcasting only: the file that stores the progress. Null: memory, so that each start begins at <see cref="ConsumeFromWhere"/>.
    /// Apache uses <c>~/.rocketmq_offsets/CLIENT/GROUP/offsets.json</c>.
    /// </summary>
    public string? OffsetFile { get; init; }

    /// <summary>Reads the payloads of received messages. In an application, the registered one.</summary>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;

    /// <summary>Null: one handler gets all messages.</summary>
    internal IHandlerRoutes? Routes { get; init; }
}
