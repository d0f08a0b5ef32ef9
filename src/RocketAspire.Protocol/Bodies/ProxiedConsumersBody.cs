namespace RocketAspire.Protocol.Bodies;

/// <param name="Consumer">Its group, and what it subscribes to.</param>
internal sealed record ProxiedConsumer(ClientConnection Client, ConsumerData Consumer);

/// <summary>Body of our own PROXIED_CONSUMERS (7304): all consumers behind one proxy.</summary>
internal sealed record ProxiedConsumersBody(IReadOnlyList<ProxiedConsumer> Consumers)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Objects("consumers", Consumers, proxied =>
        {
            json.Property("client", proxied.Client);
            json.Property("consumer", proxied.Consumer);
        });
        return json.EndBody();
    }

    public static ProxiedConsumersBody Decode(ReadOnlySpan<byte> body) => new(FastJson.Parse(body)["consumers"].AsList(ReadConsumer));

    private static ProxiedConsumer ReadConsumer(FastJsonElement item) =>
        new(ClientConnection.Read(item["client"]), ConsumerData.Read(item["consumer"]));
}
