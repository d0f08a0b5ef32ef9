namespace RocketAspire.Protocol.Headers;

/// <summary>Header of PEEK_MESSAGE (200052): as a pop, but nothing becomes invisible.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/PeekMessageRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record PeekMessageRequestHeader(
    string ConsumerGroup,
    string Topic,
    [Field(AtLeast = -1)] int QueueId,
    int MaxMsgNums);

/// <summary>Header of NOTIFICATION (200054): is there something to pop?</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/NotificationRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record NotificationRequestHeader
{
    public required string ConsumerGroup { get; init; }

    public required string Topic { get; init; }

    /// <summary>Negative: any queue.</summary>
    [Field(AtLeast = -1)]
    public int QueueId { get; init; } = -1;

    /// <summary>Milliseconds that the answer may wait.</summary>
    [Field(Absent = 0)]
    public long PollTime { get; init; }

    /// <summary>Unix milliseconds; 0: when the request came.</summary>
    [Field(Absent = 0)]
    public long BornTime { get; init; }

    public bool Order { get; init; }

    public string? AttemptId { get; init; }

    /// <summary>TAG (also when absent) or SQL92.</summary>
    public string? ExpType { get; init; }

    /// <summary>Only messages that it selects count; null: all.</summary>
    public string? Exp { get; init; }
}

/// <summary>Header of POLLING_INFO (200055): how many pops of a group wait?</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/PollingInfoRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record PollingInfoRequestHeader(string ConsumerGroup, string Topic, [Field(AtLeast = -1)] int QueueId);
