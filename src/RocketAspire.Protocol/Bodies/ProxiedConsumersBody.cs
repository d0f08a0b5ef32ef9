namespace RocketAspire.Protocol.Bodies;

/// <param name="Consumer">Its group, and what it subscribes to.</param>
internal sealed record ProxiedConsumer(ClientConnection Client, ConsumerData Consumer);

/// <summary>Body of our own PROXIED_CONSUMERS (7304): all consumers behind one proxy.</summary>
internal sealed record ProxiedConsumersBody(IReadOnlyList<ProxiedConsumer> Consumers)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.StartArray("consumers");
        foreach (var (client, consumer) in Consumers)
        {
            json.StartObject();
            json.Property("client", client);
            json.Property("consumer", consumer);
            json.EndObject();
        }

        json.EndArray();
        return json.EndBody();
    }

    public static ProxiedConsumersBody Decode(ReadOnlySpan<byte> body)
    {
        var consumers = new List<ProxiedConsumer>();
        foreach (var item in FastJson.Parse(body)["consumers"].Items)
            consumers.Add(new(ClientConnection.Read(item["client"]), ConsumerData.Read(item["consumer"])));
        return new(consumers);
    }
}
