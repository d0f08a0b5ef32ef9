using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>One connected client, as 203 and 204 list it.</summary>
/// <param name="ClientId">The client's own id.</param>
/// <param name="ClientAddr">ip:port as the broker sees it.</param>
/// <param name="Language">Upper-case name.</param>
/// <param name="Version">Ordinal of Apache's MQVersion.</param>
public sealed record ClientConnection(string ClientId, string ClientAddr, string Language, int Version) : IFastJsonObject
{
    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("clientAddr", ClientAddr);
        json.Property("clientId", ClientId);
        json.Property("language", Language);
        json.Property("version", Version);
    }

    internal static ClientConnection Read(FastJsonElement json) => new(
        json["clientId"].AsString() ?? "",
        json["clientAddr"].AsString() ?? "",
        json["language"].AsString() ?? "OTHER",
        json["version"].AsInt32());
}

/// <summary>Answer to GET_CONSUMER_CONNECTION_LIST (203).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/ConsumerConnection.java
/// </remarks>
public sealed record ConsumerConnections
{
    public IReadOnlyList<ClientConnection> Connections { get; init; } = [];

    public IReadOnlyList<SubscriptionData> Subscriptions { get; init; } = [];

    public string ConsumeType { get; init; } = "CONSUME_PASSIVELY";

    public string MessageModel { get; init; } = "CLUSTERING";

    public string ConsumeFromWhere { get; init; } = "CONSUME_FROM_LAST_OFFSET";

    internal byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("connectionSet", Connections);
        json.Property("consumeFromWhere", ConsumeFromWhere);
        json.Property("consumeType", ConsumeType);
        json.Property("messageModel", MessageModel);
        json.StartObject("subscriptionTable");
        foreach (var subscription in Subscriptions) json.Property(subscription.Topic, subscription);
        json.EndObject();
        return json.EndBody();
    }

    internal static ConsumerConnections Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var subscriptions = new List<SubscriptionData>();
        foreach (var (_, value) in json["subscriptionTable"].Properties) subscriptions.Add(SubscriptionData.Read(value));
        return new ConsumerConnections
        {
            Connections = json["connectionSet"].AsList(ClientConnection.Read),
            Subscriptions = subscriptions,
            ConsumeType = json["consumeType"].AsString() ?? "",
            MessageModel = json["messageModel"].AsString() ?? "",
            ConsumeFromWhere = json["consumeFromWhere"].AsString() ?? "",
        };
    }
}
