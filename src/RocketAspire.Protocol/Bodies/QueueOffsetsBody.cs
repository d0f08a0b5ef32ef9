namespace RocketAspire.Protocol.Bodies;

/// <summary>Offsets of queues: body of RESET_CONSUMER_CLIENT_OFFSET (220) and answer to INVOKE_BROKER_TO_RESET_OFFSET (222).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/ResetOffsetBody.java
/// and ResetOffsetBodyForC.java beside it.
/// </remarks>
internal sealed record QueueOffsetsBody(IReadOnlyList<KeyValuePair<MessageQueue, long>> Offsets)
{
    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        MessageQueue.WriteMap(json, "offsetTable", Offsets, json.Value);
        return json.EndBody();
    }

    /// <summary>As C++ clients read it: a list instead of a map.</summary>
    public byte[] EncodeForC()
    {
        var json = FastJsonWriter.StartBody();
        json.Objects("offsetTable", Offsets, place =>
        {
            json.Property("brokerName", place.Key.BrokerName);
            json.Property("offset", place.Value);
            json.Property("queueId", place.Key.QueueId);
            json.Property("topic", place.Key.Topic);
        });
        return json.EndBody();
    }

    public static QueueOffsetsBody Decode(ReadOnlySpan<byte> body) => new(ReadMap(FastJson.Parse(body)["offsetTable"]));

    internal static List<KeyValuePair<MessageQueue, long>> ReadMap(FastJsonElement json) =>
        MessageQueue.ReadMap(json, static offset => offset.AsInt64());
}

/// <summary>Where a group's clients stand in their queues: answer to 221 (one client's) and to 223 (by client id).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/GetConsumerStatusBody.java
/// </remarks>
internal sealed record ConsumerStatusBody(
    IReadOnlyList<KeyValuePair<string, IReadOnlyList<KeyValuePair<MessageQueue, long>>>> Clients,
    IReadOnlyList<KeyValuePair<MessageQueue, long>> Own
)
{
    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        json.StartObject("consumerTable");
        foreach (var (clientId, offsets) in Clients) MessageQueue.WriteMap(json, clientId, offsets, json.Value);
        json.EndObject();
        MessageQueue.WriteMap(json, "messageQueueTable", Own, json.Value);
        return json.EndBody();
    }

    public static ConsumerStatusBody Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var clients = new List<KeyValuePair<string, IReadOnlyList<KeyValuePair<MessageQueue, long>>>>();
        foreach (var (key, value) in json["consumerTable"].Properties)
            clients.Add(new(key.AsString() ?? "", QueueOffsetsBody.ReadMap(value)));
        return new(clients, QueueOffsetsBody.ReadMap(json["messageQueueTable"]));
    }
}
