namespace RocketAspire.Protocol.Bodies;

internal sealed record TopicStatsTable(IReadOnlyList<KeyValuePair<MessageQueue, TopicOffset>> Queues)
{
    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        json.StartObject("offsetTable");
        foreach (var (queue, offset) in Queues)
        {
            queue.WriteKey(json);
            json.StartObject();
            json.Property("lastUpdateTimestamp", offset.LastUpdateTimestamp);
            json.Property("maxOffset", offset.MaxOffset);
            json.Property("minOffset", offset.MinOffset);
            json.EndObject();
        }

        json.EndObject();
        return json.EndBody();
    }

    public static TopicStatsTable Decode(ReadOnlySpan<byte> body)
    {
        var queues = new List<KeyValuePair<MessageQueue, TopicOffset>>();
        foreach (var (key, value) in FastJson.Parse(body)["offsetTable"].Properties)
        {
            var offset = new TopicOffset(
                value["minOffset"].AsInt64(),
                value["maxOffset"].AsInt64(),
                value["lastUpdateTimestamp"].AsInt64()
            );
            queues.Add(new(MessageQueue.ReadKey(key), offset));
        }

        return new(queues);
    }
}
