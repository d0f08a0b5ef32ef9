namespace RocketAspire.Protocol.Bodies;

internal sealed record TopicStatsTable(IReadOnlyList<KeyValuePair<MessageQueue, TopicOffset>> Queues)
{
    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        MessageQueue.WriteMap(json, "offsetTable", Queues, offset =>
        {
            json.StartObject();
            json.Property("lastUpdateTimestamp", offset.LastUpdateTimestamp);
            json.Property("maxOffset", offset.MaxOffset);
            json.Property("minOffset", offset.MinOffset);
            json.EndObject();
        });
        return json.EndBody();
    }

    public static TopicStatsTable Decode(ReadOnlySpan<byte> body) =>
        new(MessageQueue.ReadMap(FastJson.Parse(body)["offsetTable"], ReadOffset));

    private static TopicOffset ReadOffset(FastJsonElement json) =>
        new(json["minOffset"].AsInt64(), json["maxOffset"].AsInt64(), json["lastUpdateTimestamp"].AsInt64());
}
