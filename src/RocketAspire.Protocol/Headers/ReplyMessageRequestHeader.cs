namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Header of PUSH_REPLY_MESSAGE_TO_CLIENT (326): the broker forwards a reply to the requester. The body is the reply's.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/ReplyMessageRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record ReplyMessageRequestHeader
{
    public required string ProducerGroup { get; init; }

    public required string Topic { get; init; }

    public required string DefaultTopic { get; init; }

    public int DefaultTopicQueueNums { get; init; }

    public int QueueId { get; init; }

    public int SysFlag { get; init; }

    /// <summary>Unix milliseconds.</summary>
    public long BornTimestamp { get; init; }

    public int Flag { get; init; }

    /// <summary>name U+0001 value U+0002 …</summary>
    public string? Properties { get; init; }

    public int? ReconsumeTimes { get; init; }

    public bool UnitMode { get; init; }

    /// <summary>The address of the replying client, as <c>ip:port</c>.</summary>
    public required string BornHost { get; init; }

    /// <summary>The broker, as ip:port.</summary>
    public required string StoreHost { get; init; }

    /// <summary>Unix milliseconds.</summary>
    public long StoreTimestamp { get; init; }
}
