namespace RocketAspire.Protocol.Bodies;

internal sealed record ConsumeStats(IReadOnlyList<KeyValuePair<MessageQueue, ConsumeOffset>> Queues, double ConsumeTps) : IFastJsonObject
{
    public byte[] Encode(bool quoteKeys) => FastJsonWriter.Encode(this, quoteKeys);

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("consumeTps", ConsumeTps);
        MessageQueue.WriteMap(json, "offsetTable", Queues, offset =>
        {
            json.StartObject();
            json.Property("brokerOffset", offset.BrokerOffset);
            json.Property("consumerOffset", offset.ConsumerOffset);
            json.Property("lastTimestamp", offset.LastTimestamp);
            json.Property("pullOffset", offset.ConsumerOffset + offset.InFlight);
            json.EndObject();
        });
    }

    public static ConsumeStats Decode(ReadOnlySpan<byte> body) => Read(FastJson.Parse(body));

    internal static ConsumeStats Read(FastJsonElement json) =>
        new(MessageQueue.ReadMap(json["offsetTable"], ReadOffset), json["consumeTps"].AsDouble());

    private static ConsumeOffset ReadOffset(FastJsonElement json) =>
        new(json["brokerOffset"].AsInt64(), json["consumerOffset"].AsInt64(), json["lastTimestamp"].AsInt64());
}
