using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <summary>Header of POP_LITE_MESSAGE (200070): messages of the lite topics that a client subscribes to.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/develop/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/PopLiteMessageRequestHeader.java
/// and the others beside it.
/// </remarks>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record PopLiteMessageRequestHeader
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
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record PopLiteMessageResponseHeader
{
    public long PopTime { get; init; }

    public long InvisibleTime { get; init; }

    public int ReviveQid { get; init; }

    /// <summary>How often the messages were handed out before: bare counts and <c>0 qo0%OFFSET COUNT</c>, joined by semicolons.</summary>
    public string? OrderCountInfo { get; init; }

    /// <summary>Writes into an answer that already exists.</summary>
    public partial void AddTo(ExtFields fields);
}

/// <summary>Header of NOTIFY_UNSUBSCRIBE_LITE (200073), from a broker to a client: another client took the lite topic over.</summary>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record NotifyUnsubscribeLiteRequestHeader(string LiteTopic, string ConsumerGroup, string ClientId);

/// <summary>Header of GET_LITE_TOPIC_INFO (200076).</summary>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record GetLiteTopicInfoRequestHeader(string ParentTopic, string LiteTopic);

/// <summary>Header of GET_LITE_CLIENT_INFO (200077).</summary>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record GetLiteClientInfoRequestHeader(
    string? ParentTopic,
    string? Group,
    string ClientId,
    [Field(Absent = 1000)] int MaxCount);

/// <summary>Header of GET_LITE_GROUP_INFO (200078).</summary>
/// <param name="LiteTopic">Null or empty: all that the group reads.</param>
/// <param name="TopK">How many lite topics the answer names.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record GetLiteGroupInfoRequestHeader(string Group, string? LiteTopic, [Field(Absent = 0)] int TopK);

/// <summary>Header of TRIGGER_LITE_DISPATCH (200079).</summary>
/// <param name="ClientId">Null or empty: all clients of the group.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record TriggerLiteDispatchRequestHeader(string Group, string? ClientId);
