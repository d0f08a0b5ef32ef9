namespace RocketAspire.Protocol.Bodies;

/// <summary>Body of HEART_BEAT (34): all groups of one client.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/heartbeat/HeartbeatData.java
/// </remarks>
internal sealed record HeartbeatData
{
    public string ClientId { get; init; } = "";

    public IReadOnlyList<ConsumerData> Consumers { get; init; } = [];

    public IReadOnlyList<string> Producers { get; init; } = [];

    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("clientID", ClientId);
        json.Property("consumerDataSet", Consumers);
        json.Objects("producerDataSet", Producers, group => json.Property("groupName", group));
        return json.EndBody();
    }

    public static HeartbeatData Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var consumers = json["consumerDataSet"].AsList(ConsumerData.Read);
        var producers = new List<string>();
        foreach (var item in json["producerDataSet"].Items)
        {
            if (item["groupName"].AsString() is { Length: > 0 } group) producers.Add(group);
        }

        return new HeartbeatData { ClientId = json["clientID"].AsString() ?? "", Consumers = consumers, Producers = producers };
    }
}

internal sealed record ConsumerData : IFastJsonObject
{
    public string GroupName { get; init; } = "";

    /// <summary>CONSUME_ACTIVELY (pull), CONSUME_PASSIVELY (push) or CONSUME_POP.</summary>
    public string ConsumeType { get; init; } = "CONSUME_PASSIVELY";

    /// <summary>CLUSTERING or BROADCASTING.</summary>
    public string MessageModel { get; init; } = "CLUSTERING";

    public string ConsumeFromWhere { get; init; } = "CONSUME_FROM_LAST_OFFSET";

    public IReadOnlyList<SubscriptionData> Subscriptions { get; init; } = [];

    public bool UnitMode { get; init; }

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("consumeFromWhere", ConsumeFromWhere);
        json.Property("consumeType", ConsumeType);
        json.Property("groupName", GroupName);
        json.Property("messageModel", MessageModel);
        json.Property("subscriptionDataSet", Subscriptions);
        json.Property("unitMode", UnitMode);
    }

    public static ConsumerData Read(FastJsonElement json)
    {
        var subscriptions = json["subscriptionDataSet"].AsList(SubscriptionData.Read);
        return new ConsumerData
        {
            GroupName = json["groupName"].AsString() ?? "",
            ConsumeType = json["consumeType"].AsString() ?? "CONSUME_PASSIVELY",
            MessageModel = json["messageModel"].AsString() ?? "CLUSTERING",
            ConsumeFromWhere = json["consumeFromWhere"].AsString() ?? "CONSUME_FROM_LAST_OFFSET",
            Subscriptions = subscriptions,
            UnitMode = json["unitMode"].AsBoolean(),
        };
    }
}
