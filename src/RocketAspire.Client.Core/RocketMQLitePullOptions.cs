namespace RocketAspire.Client;

/// <summary>Settings of a pulling consumer. The defaults are those of Apache's client, where it has the setting.</summary>
public sealed record RocketMQLitePullOptions : RocketMQEndpointOptions
{
    /// <summary>
    /// The topics whose queues the group distributes. Empty: the application selects queues with <see
    /// cref="RocketMQLitePullConsumer.AssignAsync"/>.
    /// </summary>
    public IReadOnlyList<TopicSubscription> Subscriptions { get; init; } = [];

    /// <summary>
    /// True: a message is finished when the reader requests the next one. False: when the application calls <see
    /// cref="RocketMQLitePullConsumer.CommitAsync"/>.
    /// </summary>
    public bool AutoCommit { get; init; } = true;

    /// <summary>The interval at which the progress is stored at the brokers. Apache: 5 s.</summary>
    public TimeSpan AutoCommitInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(5);

    public ConsumeFromWhere ConsumeFromWhere { get; init; }

    /// <summary>The start for <see cref="ConsumeFromWhere.Timestamp"/>; null: half an hour before the consumer's start.</summary>
    public DateTimeOffset? ConsumeFromTime { get; init; }

    /// <summary>The number of messages that one pull requests.</summary>
    public int PullBatchSize { get; init => field = AtLeast(1, value); } = 32;

    /// <summary>The number of buffered messages at which the consumer stops pulling from a queue. Apache: 1000.</summary>
    public int PrefetchCount { get; init => field = AtLeast(1, value); } = 1000;

    /// <summary>The buffered bytes at which the consumer stops pulling from a queue. Apache: 100 MiB.</summary>
    public long PrefetchBytes
    {
        get;
        init => field = value >= 1 ? value : throw new ArgumentOutOfRangeException(nameof(PrefetchBytes), value, "must be at least 1");
    } = 100L * 1024 * 1024;

    /// <summary>
    /// The bytes of buffered messages in all queues together at which the consumer stops pulling. A queue without messages may still
    /// pull once, so that full queues never stop the others. Apache has such a limit per topic, which is off by default.
    /// </summary>
    public long TotalPrefetchBytes
    {
        get;
        init => field = value >= 1 ? value : throw new ArgumentOutOfRangeException(nameof(TotalPrefetchBytes), value, "must be at least 1");
    } = 256L * 1024 * 1024;

    /// <summary>How long a broker may hold a pull while the queue has no new messages. Apache: 15 s.</summary>
    public TimeSpan PollTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(15);

    /// <summary>The interval of regular rebalancing. Apache: 20 s.</summary>
    public TimeSpan RebalanceInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(20);

    /// <summary>The assignment of queues to members; must be the same in all members of a group.</summary>
    public IAllocateStrategy AllocateStrategy { get; init; } = AllocateStrategies.Averagely;

    /// <summary>Reads the payloads of received messages.</summary>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;
}
