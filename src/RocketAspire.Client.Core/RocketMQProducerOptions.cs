using Polly;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Client;

/// <summary>The options of a <see cref="RocketMQProducer"/>.</summary>
public sealed record RocketMQProducerOptions : RocketMQEndpointOptions
{
    /// <summary>
    /// The time limit for one send, including all retries and waits. The default is 10 seconds. Each attempt is also limited by
    /// <see cref="RocketMQEndpointOptions.RequestTimeout"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan SendTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How many times the producer retries a failed send, on other brokers if possible. The default is 2. Attempts that find no connection,
    /// no master, or a broker that is busy or can't store yet don't count, and are repeated until <see cref="SendTimeout"/>, so that a send
    /// survives a failover. With 0, the producer makes exactly one attempt.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public int MaxRetries { get; init => field = AtLeast(0, value); } = 2;

    /// <summary>
    /// Whether a send throws a transient <see cref="RocketMQSendException"/> when no broker flushes and replicates the message as
    /// configured. The default is true. If it is false, the send returns a result whose <see cref="SendResult.IsAcknowledged"/> is false,
    /// and the message can be lost.
    /// </summary>
    /// <remarks>
    /// A send that may use any queue first tries the other broker groups, with the same id. The <see cref="SendPipeline"/> doesn't repeat
    /// it. One-way sends have no result, and <see cref="RocketMQProducer.RequestAsync"/> waits for the reply, which proves the delivery.
    /// </remarks>
    public bool ThrowIfUnacknowledged { get; init; } = true;

    /// <summary>
    /// Whether the producer temporarily avoids brokers that answered slowly or not at all. The default is true. Apache's client calls this
    /// <c>sendLatencyFaultEnable</c>.
    /// </summary>
    public bool LatencyFaultTolerance { get; init; } = true;

    /// <summary>
    /// The maximum size of a message body or batch in bytes. The default is 4 MiB, which is also the default limit of brokers.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int MaxMessageBytes { get; init => field = AtLeast(1, value); } = 4 * 1024 * 1024;

    /// <summary>
    /// The body size in bytes from which the producer compresses a message. The default is 4,096. The producer doesn't compress batches.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public int CompressFromBytes { get; init => field = AtLeast(0, value); } = 4096;

    /// <summary>
    /// The algorithm for bodies of at least <see cref="CompressFromBytes"/> bytes. The default is <see cref="CompressionType.Zlib"/>.
    /// </summary>
    public CompressionType Compression { get; init; }

    /// <summary>The maximum number of concurrent sends. Further sends wait. The default is 4,096.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int MaxInFlight { get; init => field = AtLeast(1, value); } = 4096;

    /// <summary>The maximum total body size of concurrent sends, in bytes. Further sends wait. The default is 32 MiB.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int MaxInFlightBytes { get; init => field = AtLeast(1, value); } = 32 * 1024 * 1024;

    /// <summary>
    /// Whether the producer combines concurrent sends to the same queue into one request. The default is true. A message never waits for
    /// others, and keeps its own id, timeout and errors. Retries, and messages with a sharding key, an explicit queue, a delay or a
    /// transaction, are always sent separately.
    /// </summary>
    public bool CombineSends { get; init; } = true;

    /// <summary>The number of queues per broker for a topic that is created automatically by its first message. The default is 4.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int NewTopicQueues { get; init => field = AtLeast(1, value); } = QueueCounts.ApacheProducerDefault;

    /// <summary>
    /// An optional Polly pipeline around each whole send, except one-way sends. It sees only failures that another attempt may resolve,
    /// after the producer's own retries. A repeated message keeps its id, so that consumers can detect duplicates.
    /// </summary>
    public ResiliencePipeline? SendPipeline { get; init; }

    /// <summary>
    /// An optional function that returns the Polly pipeline for a broker name. The pipeline wraps each attempt at that broker and sees its
    /// connection failures. The producer avoids a broker whose circuit is open. One-way sends bypass the pipeline.
    /// </summary>
    public Func<string, ResiliencePipeline>? BrokerPipeline { get; init; }

    /// <summary>The interceptors that run before and after each send. The first one is the outermost. By default, there are none.</summary>
    public IReadOnlyList<ISendInterceptor> Interceptors { get; init; } = [];

    /// <summary>
    /// The callback that reports the outcome of a local transaction when a broker has received neither its commit nor its rollback.
    /// Required for <see cref="RocketMQProducer.SendInTransactionAsync"/>. By default, there is none.
    /// </summary>
    /// <remarks>
    /// A broker may ask any producer of the group, even while another one is still running the local transaction. So record a rollback in
    /// the database before you return it, and make the local transaction fail if it finds that record. The producer runs one check at a
    /// time. A check that takes over 30 seconds counts as <see cref="TransactionState.Unknown"/>.
    /// </remarks>
    public Func<RocketMQReceivedMessage, CancellationToken, ValueTask<TransactionState>>? TransactionChecker { get; init; }

    /// <summary>
    /// The age that a message must reach before a rollback from the <see cref="TransactionChecker"/> takes effect. An earlier rollback
    /// counts as unknown, because another producer may still be running the local transaction. Set it above the duration of your longest
    /// local transaction, or to zero to accept every rollback. The default is 2 minutes.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public TimeSpan MinRollbackAge { get; init => field = value == TimeSpan.Zero ? value : Positive(value); } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The topics to which this producer sends transactional messages. Set them for proxies and managed services, which don't list their
    /// brokers. The producer then registers for transaction checks at startup, and so completes the transactions of an earlier run.
    /// Requires a <see cref="TransactionChecker"/>. By default, the list is empty.
    /// </summary>
    public IReadOnlyList<string> TransactionTopics { get; init; } = [];

    /// <summary>
    /// The serializer for payloads that you send with <see cref="RocketMQProducerExtensions"/>. The default is JSON. With dependency
    /// injection, a registered <see cref="IPayloadSerializer"/> replaces that default.
    /// </summary>
    /// <exception cref="ArgumentNullException">The value is null.</exception>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;
}

/// <summary>The outcome of the local transaction that belongs to a transactional message.</summary>
public enum TransactionState
{
    /// <summary>The outcome isn't known yet. The broker checks again later, up to 15 times by default.</summary>
    Unknown,

    /// <summary>The transaction succeeded, so consumers receive the message.</summary>
    Commit,

    /// <summary>The transaction failed, so no consumer receives the message.</summary>
    Rollback,
}

/// <summary>The result of a transactional send.</summary>
/// <param name="Send">
/// The result of sending the half message, which is hidden from consumers. Its offset refers to the broker's queue of half messages.
/// </param>
/// <param name="State">The outcome of the local transaction.</param>
/// <param name="EndDelivered">
/// Whether the broker confirmed the commit or rollback. If it didn't receive it, it asks the transaction checker later. For
/// <see cref="TransactionState.Unknown"/>, true means only that the producer sent that state. Always false behind a proxy, whose response
/// confirms nothing.
/// </param>
public sealed record TransactionResult(SendResult Send, TransactionState State, bool EndDelivered);
