using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/AckMessageRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record AckMessageRequestHeader
{
    public required string ConsumerGroup { get; init; }

    /// <summary>The topic in which the message stands: a pop retry topic for a message that came from there.</summary>
    public required string Topic { get; init; }

    public int QueueId { get; init; }

    /// <summary>The message's receipt; see <see cref="Messages.PopReceipt"/>.</summary>
    public required string ExtraInfo { get; init; }

    public long Offset { get; init; }

    /// <summary>The lite topic in which the message stands; null: none.</summary>
    public string? LiteTopic { get; init; }
}

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/ChangeInvisibleTimeRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record ChangeInvisibleTimeRequestHeader
{
    public required string ConsumerGroup { get; init; }

    public required string Topic { get; init; }

    public int QueueId { get; init; }

    /// <summary>The message's receipt so far.</summary>
    public required string ExtraInfo { get; init; }

    public long Offset { get; init; }

    /// <summary>Milliseconds from now.</summary>
    public long InvisibleTime { get; init; }

    /// <summary>The lite topic in which the message stands; null: none.</summary>
    public string? LiteTopic { get; init; }

    /// <summary>The consumer only puts the message off: it doesn't count as a try.</summary>
    [Field(Absent = false, OmitAbsent = true)]
    public bool Suspend { get; init; }
}

/// <summary>Header of the answer to CHANGE_MESSAGE_INVISIBLETIME: what the new receipt is made of.</summary>
[Header]
internal sealed partial record ChangeInvisibleTimeResponseHeader(long PopTime, long InvisibleTime, int ReviveQid)
{
    public partial void AddTo(ExtFields fields);
}
