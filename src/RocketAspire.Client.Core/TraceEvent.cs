namespace RocketAspire.Client;

/// <summary>The event that a line of a message trace records.</summary>
public enum TraceKind
{
    /// <summary>A producer sent the message.</summary>
    Pub,

    /// <summary>A consumer's handler started.</summary>
    SubBefore,

    /// <summary>A consumer's handler ended.</summary>
    SubAfter,

    /// <summary>A producer committed or rolled back the transaction.</summary>
    EndTransaction,

    /// <summary>A producer recalled the scheduled message (RocketMQ 5.3.2 or later).</summary>
    Recall,
}

/// <summary>The kind of message that a trace event describes. The values match those of Apache's client.</summary>
public enum TraceMessageType
{
    /// <summary>An ordinary message.</summary>
    Normal = 0,

    /// <summary>A transactional message that isn't committed yet.</summary>
    TransactionHalf = 1,

    /// <summary>
    /// A transactional message whose producer reported a state. Clients also record this value for a rollback; see
    /// <see cref="TraceEvent.State"/>.
    /// </summary>
    TransactionCommit = 2,

    /// <summary>A delayed or scheduled message.</summary>
    Delay = 3,

    /// <summary>An ordered message.</summary>
    Order = 4,
}

/// <summary>The result of a handler call in a message trace. The values match Apache's <c>ConsumeReturnType</c>.</summary>
public enum TraceOutcome
{
    /// <summary>The handler succeeded.</summary>
    Success = 0,

    /// <summary>The handler exceeded its timeout.</summary>
    Timeout = 1,

    /// <summary>The handler threw an exception.</summary>
    Exception = 2,

    /// <summary>The handler of a Java client returned null.</summary>
    ReturnedNull = 3,

    /// <summary>The handler returned a result other than success.</summary>
    Failed = 4,

    /// <summary>The result isn't recorded: the handler is still running, the consumer crashed, or an older client omitted it.</summary>
    Unknown = 100,
}

/// <summary>One event (line) of a message trace. A property is null if this kind of event doesn't record it.</summary>
public sealed record TraceEvent
{
    /// <summary>What happened to the message.</summary>
    public required TraceKind Kind { get; init; }

    /// <summary>The message id that the producer assigned (UNIQ_KEY).</summary>
    public required string MessageId { get; init; }

    /// <summary>
    /// When the operation started, in Unix milliseconds. For <see cref="TraceKind.SubAfter"/>, it is when the handler ended, or null if an
    /// older client omitted that.
    /// </summary>
    public long? Time { get; init; }

    /// <summary>The producer or consumer group that recorded the event.</summary>
    public string? Group { get; init; }

    /// <summary>The broker's region.</summary>
    public string? Region { get; init; }

    /// <summary>The message's topic.</summary>
    public string? Topic { get; init; }

    /// <summary>The message's tag.</summary>
    public string? Tag { get; init; }

    /// <summary>The message's keys, separated by spaces.</summary>
    public string? Keys { get; init; }

    /// <summary>The broker's address as the producer knew it, <c>ip:port</c>.</summary>
    public string? StoreHost { get; init; }

    /// <summary>The message id that the broker created from its address and the log offset.</summary>
    public string? OffsetMessageId { get; init; }

    /// <summary>
    /// The address of the client that recorded the event. If the event names none, it is the sender of the trace message.
    /// </summary>
    public string? ClientHost { get; init; }

    /// <summary>The id that links the start and end events of one delivery.</summary>
    public string? RequestId { get; init; }

    /// <summary>The transaction's id, for <see cref="TraceKind.EndTransaction"/>.</summary>
    public string? TransactionId { get; init; }

    /// <summary>The size of the message body in bytes, for <see cref="TraceKind.Pub"/>. Otherwise it is 0.</summary>
    public int BodyLength { get; init; }

    /// <summary>How long the send or the handler call took. It is zero for other events.</summary>
    public TimeSpan Took { get; init; }

    /// <summary>The kind of message, for <see cref="TraceKind.Pub"/> and <see cref="TraceKind.EndTransaction"/>.</summary>
    public TraceMessageType MessageType { get; init; }

    /// <summary>The number of failed deliveries before this one, for <see cref="TraceKind.SubBefore"/>.</summary>
    public int Retries { get; init; }

    /// <summary>
    /// Whether the send, handler call or recall succeeded. It is always false for <see cref="TraceKind.SubBefore"/>, and always true for
    /// <see cref="TraceKind.EndTransaction"/>.
    /// </summary>
    public bool IsSuccess { get; init; }

    /// <summary>The handler's result, for <see cref="TraceKind.SubAfter"/>. Otherwise it is <see cref="TraceOutcome.Unknown"/>.</summary>
    public TraceOutcome Outcome { get; init; } = TraceOutcome.Unknown;

    /// <summary>
    /// How the transaction ended, for <see cref="TraceKind.EndTransaction"/>. It is null for other events, or if the state can't be read.
    /// </summary>
    public TransactionState? State { get; init; }

    /// <summary>Whether the producer ended the transaction in response to a broker's check.</summary>
    public bool FromCheck { get; init; }
}
