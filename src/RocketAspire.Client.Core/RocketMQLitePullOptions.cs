namespace RocketAspire.Client;

/// <summary>The options of a <see cref="RocketMQLitePullConsumer"/>.</summary>
public sealed record RocketMQLitePullOptions : RocketMQEndpointOptions
{
    /// <summary>
    /// The topics whose queues the group's members share. By default the list is empty, and you select queues with
    /// <see cref="RocketMQLitePullConsumer.AssignAsync"/>.
    /// </summary>
    public IReadOnlyList<TopicSubscription> Subscriptions { get; init; } = [];

    /// <summary>
    /// Whether a message counts as consumed as soon as the reader asks for the next one. The default is true. If false, you store the
    /// progress with <see cref="RocketMQLitePullConsumer.CommitAsync"/>.
    /// </summary>
    public bool AutoCommit { get; init; } = true;

    /// <summary>How often the consumer stores its progress at the brokers. The default is 5 seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan AutoCommitInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Where a new group starts reading. A group with stored progress continues from there. By default, a new group starts at the oldest
    /// stored message.
    /// </summary>
    public ConsumeFromWhere? ConsumeFromWhere { get; init; }

    /// <summary>
    /// The time from which a new group reads. Set it only with <see cref="ConsumeFromWhere.Timestamp"/>. The default is 30 minutes before
    /// the consumer starts.
    /// </summary>
    public DateTimeOffset? ConsumeFromTime { get; init; }

    /// <summary>
    /// The number of messages that one pull asks for. The default is 32, which is also the most that brokers return by default.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int PullBatchSize { get; init => field = AtLeast(1, value); } = 32;

    /// <summary>
    /// The number of fetched but unfinished messages at which the consumer stops pulling from a queue. The default is 1,000.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int PrefetchCount { get; init => field = AtLeast(1, value); } = 1000;

    /// <summary>
    /// The size in bytes of fetched but unfinished messages at which the consumer stops pulling from a queue. The default is 100 MiB.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public long PrefetchBytes { get; init => field = AtLeast(1, value); } = 100L * 1024 * 1024;

    /// <summary>
    /// The unpacked size in bytes of fetched but unfinished messages, across all queues, at which the consumer stops pulling. A queue with
    /// no fetched messages may still pull from a reserve. The default is an eighth of the heap's limit, which the consumers of a process
    /// share, and at most 256 MiB.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public long TotalPrefetchBytes { get; init => field = AtLeast(1, value); } = Consuming.PrefetchBudget.DefaultBytes;

    /// <summary>How long a broker may hold a pull open while the queue has no new messages. The default is 15 seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan PollTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(15);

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

    /// <summary>The serializer that reads the payloads of received messages. The default is JSON.</summary>
    /// <exception cref="ArgumentNullException">The value is null.</exception>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;
}
