using Polly;

namespace RocketAspire.Client;

/// <summary>Settings of a producer. The defaults are those of Apache's client, where it has the setting.</summary>
public sealed record RocketMQProducerOptions : RocketMQEndpointOptions
{
    /// <summary>
    /// The timeout of a send, including all attempts and waits. One attempt is limited by <see
    /// cref="RocketMQEndpointOptions.RequestTimeout"/>.
    /// </summary>
    public TimeSpan SendTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The number of attempts after the first, at other brokers if possible. Apache: 2. Attempts that found no connection, no master or
    /// a busy broker don't count and are repeated until <see cref="SendTimeout"/>, so that a send survives an election, a restart or an
    /// overload. 0: exactly one attempt.
    /// </summary>
    public int MaxRetries { get; init => field = AtLeast(0, value); } = 2;

    /// <summary>
    /// True: sends the message again when a broker has stored it without the required flush or replication (codes 10, 11 and 12), which can
    /// duplicate it. False: the result contains the status.
    /// </summary>
    public bool RetryWhenNotSafe { get; init; }

    /// <summary>Avoids brokers for a while after slow or missing responses (Apache: sendLatencyFaultEnable).</summary>
    public bool LatencyFaultTolerance { get; init; } = true;

    /// <summary>The maximum size of a body or batch in bytes. Apache: 4 MiB, in client and broker.</summary>
    public int MaxMessageBytes { get; init => field = AtLeast(1, value); } = 4 * 1024 * 1024;

    /// <summary>The body size in bytes from which the producer compresses. Apache: 4096.</summary>
    public int CompressFromBytes { get; init => field = AtLeast(0, value); } = 4096;

    public CompressionType Compression { get; init; }

    /// <summary>The maximum number of concurrent sends; further sends wait.</summary>
    public int MaxInFlight { get; init => field = AtLeast(1, value); } = 4096;

    /// <summary>The maximum total body size of concurrent sends, in bytes.</summary>
    public int MaxInFlightBytes { get; init => field = AtLeast(1, value); } = 32 * 1024 * 1024;

    /// <summary>
    /// Sends the messages that concurrent callers have for the same queue in one request. A message never waits for others, and keeps its
    /// queue, id, timeout and errors. Retries and messages with a sharding key, a queue, a delay or a transaction travel alone.
    /// </summary>
    public bool CombineSends { get; init; } = true;

    /// <summary>The number of queues per broker when a message creates its topic.</summary>
    public int NewTopicQueues { get; init => field = AtLeast(1, value); } = 4;

    /// <summary>
    /// A pipeline around each whole send. It receives only failures that another attempt may resolve, after the client's own retries. The
    /// message keeps its id, so that consumers can detect duplicates.
    /// </summary>
    public ResiliencePipeline? SendPipeline { get; init; }

    /// <summary>
    /// Returns the pipeline of a <c>brokerName</c>, which wraps each attempt at that broker and receives connection failures. The producer
    /// avoids a broker whose circuit is open.
    /// </summary>
    public Func<string, ResiliencePipeline>? BrokerPipeline { get; init; }

    /// <summary>Called around each send, the first one outermost.</summary>
    public IReadOnlyList<ISendInterceptor> Interceptors { get; init; } = [];

    /// <summary>
    /// Returns the state of a transaction when a broker checks it, as brokers do when they haven't received its end. Required for
    /// transactions. A broker asks any producer of the group, also while another one still runs the local part. So record a rollback
    /// in the database before you return it, and let the local part fail when it finds that record. The producer handles one check at a
    /// time; a check that takes over 30 s counts as <see cref="TransactionState.Unknown"/>.
    /// </summary>
    public Func<RocketMQReceivedMessage, CancellationToken, ValueTask<TransactionState>>? TransactionChecker { get; init; }

    /// <summary>
    /// While a message is younger, a Rollback of the <see cref="TransactionChecker"/> counts as Unknown, because another producer may still
    /// run its local part. Set it above the time of the longest local part. Zero: each Rollback counts.
    /// </summary>
    public TimeSpan MinRollbackAge { get; init => field = value == TimeSpan.Zero ? value : Positive(value); } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The topics of this producer's transactions, for clusters that don't list their brokers: proxies and managed services. A producer
    /// with a <see cref="TransactionChecker"/> registers for their checks at its start, so that it completes the transactions of an earlier
    /// run.
    /// </summary>
    public IReadOnlyList<string> TransactionTopics { get; init; } = [];

    /// <summary>Writes the payloads of <see cref="RocketMQProducerExtensions"/>. In an application, the registered one.</summary>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;
}

/// <summary>The result of a transaction's local part.</summary>
public enum TransactionState
{
    /// <summary>Not known yet: the broker checks again, 15 times by default.</summary>
    Unknown,

    /// <summary>Consumers receive the message.</summary>
    Commit,

    /// <summary>No consumer receives the message.</summary>
    Rollback,
}

/// <summary>The result of a transactional send.</summary>
/// <param name="Send">The result for the half message. Its queue belongs to the topic, its offset to the half message queue.</param>
/// <param name="State">The local part's result. Unless the broker has confirmed it, a checker decides. <see
/// cref="TransactionState.Unknown"/> when the local part failed, and <see cref="TransactionState.Rollback"/> when it didn't run because the
/// half message isn't safely stored.</param>
/// <param name="EndDelivered">Whether the broker confirmed the end. False: it calls the checker later. Always false behind a proxy,
/// whose answer confirms nothing.</param>
/// <param name="LocalError">The exception of the local part.</param>
public sealed record TransactionResult(SendResult Send, TransactionState State, bool EndDelivered, Exception? LocalError);
