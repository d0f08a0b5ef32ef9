namespace RocketAspire.Protocol.Headers;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/PopMessageRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record PopMessageRequestHeader
{
    public required string ConsumerGroup { get; init; }

    public required string Topic { get; init; }

    /// <summary>Negative: any queue.</summary>
    [Field(AtLeast = -1)]
    public int QueueId { get; init; } = -1;

    public int MaxMsgNums { get; init; } = 32;

    /// <summary>Milliseconds for which no other consumer gets the messages.</summary>
    public long InvisibleTime { get; init; } = 60_000;

    /// <summary>Milliseconds that the answer may wait for a message.</summary>
    [Field(Absent = 0)]
    public long PollTime { get; init; }

    /// <summary>When the consumer asked, in Unix milliseconds; 0: when the request came.</summary>
    [Field(Absent = 0)]
    public long BornTime { get; init; }

    /// <summary>Where a new group begins: 0 at the first message, 1 at the last.</summary>
    [Field(Absent = 0)]
    public int InitMode { get; init; }

    /// <summary>TAG (also when absent) or SQL92.</summary>
    public string? ExpType { get; init; }

    public string? Exp { get; init; }

    /// <summary>A queue's next messages come only after those before them were acknowledged.</summary>
    public bool Order { get; init; }

    /// <summary>A repeated attempt of one ordered request carries the same id, and gets the same messages.</summary>
    public string? AttemptId { get; init; }
}
