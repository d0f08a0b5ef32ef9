namespace RocketAspire.Protocol.Headers;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/ConsumerSendMsgBackRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record ConsumerSendMsgBackRequestHeader
{
    /// <summary>The message's place in the commit log, in bytes.</summary>
    public long Offset { get; init; }

    public required string Group { get; init; }

    /// <summary>0: 3 + the times already tried; negative: straight to the dead letters; 1..18: that level.</summary>
    public int DelayLevel { get; init; }

    public string? OriginMsgId { get; init; }

    public string? OriginTopic { get; init; }

    public bool UnitMode { get; init; }

    public int? MaxReconsumeTimes { get; init; }
}
