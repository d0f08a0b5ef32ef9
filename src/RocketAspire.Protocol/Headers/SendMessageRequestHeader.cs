using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Header of SEND_MESSAGE (10); SEND_MESSAGE_V2 (310) and SEND_BATCH_MESSAGE (320) carry the same under one-letter names.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/SendMessageRequestHeaderV2.java
/// </remarks>
[Header]
internal sealed partial record SendMessageRequestHeader
{
    [Field(ShortName = "a", Absent = "")]
    public required string ProducerGroup { get; init; }

    [Field(ShortName = "b")]
    public required string Topic { get; init; }

    /// <summary>The template topic for auto-creation, mostly TBW102.</summary>
    [Field(ShortName = "c", Absent = "")]
    public string DefaultTopic { get; init; } = "TBW102";

    /// <summary>How many queues the producer asks for when the topic is created by this message.</summary>
    [Field(ShortName = "d", Absent = QueueCounts.ApacheProducerDefault)]
    public int DefaultTopicQueueNums { get; init; } = QueueCounts.ApacheProducerDefault;

    /// <summary>Negative: the broker picks one.</summary>
    [Field(ShortName = "e")]
    public int QueueId { get; init; }

    [Field(ShortName = "f")]
    public int SysFlag { get; init; }

    /// <summary>Unix milliseconds.</summary>
    [Field(ShortName = "g")]
    public long BornTimestamp { get; init; }

    [Field(ShortName = "h")]
    public int Flag { get; init; }

    /// <summary>name U+0001 value U+0002 …</summary>
    [Field(ShortName = "i")]
    public string? Properties { get; init; }

    [Field(ShortName = "j")]
    public int? ReconsumeTimes { get; init; }

    [Field(ShortName = "k")]
    public bool UnitMode { get; init; }

    [Field(ShortName = "l")]
    public int? MaxReconsumeTimes { get; init; }

    [Field(ShortName = "m")]
    public bool Batch { get; init; }

    /// <summary>5.x clients name the broker they mean.</summary>
    [Field(ShortName = "n")]
    public string? BrokerName { get; init; }

    /// <summary>Reads the long names. Neither the producer's group nor, for a topic that is there, a template is needed.</summary>
    public static partial SendMessageRequestHeader Read(ref HeaderReader reader);

    /// <summary>Reads the one-letter names.</summary>
    public static partial SendMessageRequestHeader ReadV2(ref HeaderReader reader);

    /// <summary>Reads a request of any of these codes, and of the replies' 324 and 325, by its own names.</summary>
    public static bool TryRead(RemotingCommand request, out SendMessageRequestHeader header, out string? problem)
    {
        var reader = new HeaderReader(request.ExtFields);
        header = request.Code is RequestCode.SendMessage or RequestCode.SendReplyMessage ? Read(ref reader) : ReadV2(ref reader);
        problem = reader.Problem;
        return problem is null;
    }

    /// <summary>The one-letter names of 310 and 320.</summary>
    public partial ExtFields ToExtFieldsV2();
}
