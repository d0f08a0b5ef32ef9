using RocketAspire.Protocol.Config;

namespace RocketAspire.Protocol.Headers;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/CreateTopicRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record CreateTopicRequestHeader
{
    public required string Topic { get; init; }

    [Field(Absent = "TBW102")]
    public string DefaultTopic { get; init; } = "TBW102";

    public int ReadQueueNums { get; init; } = QueueCounts.RocketAspireDefault;

    public int WriteQueueNums { get; init; } = QueueCounts.RocketAspireDefault;

    /// <summary>2 write, 4 read, 6 both.</summary>
    public int Perm { get; init; } = 6;

    /// <summary>SINGLE_TAG or MULTI_TAG.</summary>
    public string TopicFilterType { get; init; } = "SINGLE_TAG";

    [Field(Order = 1)]
    public int? TopicSysFlag { get; init; }

    public bool Order { get; init; }

    /// <summary>5.x: topic attributes as "+key=value,-key".</summary>
    public string? Attributes { get; init; }
}
