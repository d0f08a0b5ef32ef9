namespace RocketAspire.Protocol.Bodies;

internal enum LiteAction
{
    PartialAdd,

    PartialRemove,

    /// <summary>These are all that it has.</summary>
    CompleteAdd,

    /// <summary>It has none any more.</summary>
    CompleteRemove,
}

internal enum LiteStartKind
{
    /// <summary>0 where the group stopped, 1 at the first message, 2 behind the last.</summary>
    Policy,

    /// <summary>At this offset.</summary>
    Offset,

    /// <summary>So many messages before the end.</summary>
    TailN,

    /// <summary>At the first message that was stored then or later, in Unix milliseconds.</summary>
    Timestamp,
}

internal readonly record struct LiteStart(LiteStartKind Kind, long Value)
{
    public const long First = 1;
    public const long End = 2;
}

/// <param name="Start">Null: where the group stopped.</param>
/// <param name="Version">An older complete list than the last one counts for nothing.</param>
internal sealed record LiteSubscriptionChange(
    LiteAction Action, string ClientId, string Group, string Topic, IReadOnlyList<string> LiteTopics, LiteStart? Start = null,
    long Version = 0);

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/develop/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/LiteSubscriptionCtlRequestBody.java
/// </remarks>
internal sealed record LiteSubscriptionsBody(IReadOnlyList<LiteSubscriptionChange> Changes)
{
    private static readonly string[] Actions = ["PARTIAL_ADD", "PARTIAL_REMOVE", "COMPLETE_ADD", "COMPLETE_REMOVE"];
    private static readonly string[] Kinds = ["POLICY", "OFFSET", "TAIL_N", "TIMESTAMP"];

    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Objects("subscriptionSet", Changes, change =>
        {
            json.Property("action", Actions[(int)change.Action]);
            json.Property("clientId", change.ClientId);
            json.Property("group", change.Group);
            json.Property("liteTopicSet", change.LiteTopics);
            if (change.Start is { } start)
            {
                json.StartObject("offsetOption");
                json.Property("type", Kinds[(int)start.Kind]);
                json.Property("value", start.Value);
                json.EndObject();
            }

            json.Property("topic", change.Topic);
            json.Property("version", change.Version);
        });
        return json.EndBody();
    }

    /// <exception cref="FastJsonException">Not JSON, or an action that isn't known.</exception>
    public static LiteSubscriptionsBody Decode(ReadOnlySpan<byte> body) => new(FastJson.Parse(body)["subscriptionSet"].AsList(ReadChange));

    private static LiteSubscriptionChange ReadChange(FastJsonElement item)
    {
        var action = Array.IndexOf(Actions, item["action"].AsString());
        if (action < 0) throw new FastJsonException($"there is no action {item["action"]} for lite subscriptions");
        return new(
            (LiteAction)action,
            item["clientId"].AsString() ?? "",
            item["group"].AsString() ?? "",
            item["topic"].AsString() ?? "",
            item["liteTopicSet"].AsStrings(),
            Start(item["offsetOption"]),
            item["version"].AsInt64()
        );
    }

    private static LiteStart? Start(FastJsonElement option) =>
        option.IsAbsent || Array.IndexOf(Kinds, option["type"].AsString()) is not (>= 0 and var kind)
            ? null
            : new((LiteStartKind)kind, option["value"].AsInt64());
}
