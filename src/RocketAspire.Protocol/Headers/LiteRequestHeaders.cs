using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/develop/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/PopLiteMessageRequestHeader.java
/// and the others beside it.
/// </remarks>
[Header]
internal sealed partial record PopLiteMessageRequestHeader
{
    public required string ClientId { get; init; }

    public required string ConsumerGroup { get; init; }

    /// <summary>The parent topic.</summary>
    public required string Topic { get; init; }

    public int MaxMsgNum { get; init; }

    /// <summary>Milliseconds for which no other consumer gets the messages.</summary>
    public long InvisibleTime { get; init; }

    /// <summary>Milliseconds that the answer may wait for a message.</summary>
    [Field(Absent = 0)]
    public long PollTime { get; init; }

    /// <summary>When the consumer asked, in Unix milliseconds; 0: when the request came.</summary>
    [Field(Absent = 0)]
    public long BornTime { get; init; }

    /// <summary>A repeated attempt of one request carries the same id, and gets the same messages.</summary>
    public string? AttemptId { get; init; }
}

/// <summary>Header of the answer to POP_LITE_MESSAGE. Each message says itself where it stands in its lite topic.</summary>
[Header]
internal sealed partial record PopLiteMessageResponseHeader
{
    public long PopTime { get; init; }

    public long InvisibleTime { get; init; }

    public int ReviveQid { get; init; }

    /// <summary>How often the messages were handed out before: bare counts and <c>0 qo0%OFFSET COUNT</c>, joined by semicolons.</summary>
    public string? OrderCountInfo { get; init; }

    public partial void AddTo(ExtFields fields);
}

/// <summary>Header of NOTIFY_UNSUBSCRIBE_LITE (200073), from a broker to a client: another client took the lite topic over.</summary>
[Header]
internal sealed partial record NotifyUnsubscribeLiteRequestHeader(string LiteTopic, string ConsumerGroup, string ClientId);

[Header]
internal sealed partial record GetLiteTopicInfoRequestHeader(string ParentTopic, string LiteTopic);

[Header]
internal sealed partial record GetLiteClientInfoRequestHeader(
    string? ParentTopic,
    string? Group,
    string ClientId,
    [Field(Absent = 1000)] int MaxCount);

/// <param name="LiteTopic">Null or empty: all that the group reads.</param>
/// <param name="TopK">How many lite topics the answer names.</param>
[Header]
internal sealed partial record GetLiteGroupInfoRequestHeader(string Group, string? LiteTopic, [Field(Absent = 0)] int TopK);

/// <param name="ClientId">Null or empty: all clients of the group.</param>
[Header]
internal sealed partial record TriggerLiteDispatchRequestHeader(string Group, string? ClientId);
