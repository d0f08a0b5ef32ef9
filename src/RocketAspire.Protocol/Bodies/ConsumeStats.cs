namespace RocketAspire.Protocol.Bodies;

internal sealed record ConsumeStats(IReadOnlyList<KeyValuePair<MessageQueue, ConsumeOffset>> Queues, double ConsumeTps) : IFastJsonObject
{
    public byte[] Encode(bool quoteKeys) => FastJsonWriter.Encode(this, quoteKeys);

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("consumeTps", ConsumeTps);
        json.StartObject("offsetTable");
        foreach (var (queue, offset) in Queues)
        {
            queue.WriteKey(json);
            json.StartObject();
            json.Property("brokerOffset", offset.BrokerOffset);
            json.Property("consumerOffset", offset.ConsumerOffset);
            json.Property("lastTimestamp", offset.LastTimestamp);
            json.Property("pullOffset", offset.ConsumerOffset + offset.InFlight);
            json.EndObject();
        }

        json.EndObject();
    }

    public static ConsumeStats Decode(ReadOnlySpan<byte> body) => Read(FastJson.Parse(body));

    internal static ConsumeStats Read(FastJsonElement json)
    {
        var queues = new List<KeyValuePair<MessageQueue, ConsumeOffset>>();
        foreach (var (key, value) in json["offsetTable"].Properties)
        {
            var offset = new ConsumeOffset(
                value["brokerOffset"].AsInt64(),
                value["consumerOffset"].AsInt64(),
                value["lastTimestamp"].AsInt64()
            );
            queues.Add(new(MessageQueue.ReadKey(key), offset));
        }

        return new(queues, json["consumeTps"].AsDouble());
    }
}
