namespace RocketAspire.Protocol.Bodies;

internal sealed record ProducerConnections(IReadOnlyList<ClientConnection> Connections)
{
    public byte[] Encode()
    {
        var json = new FastJsonWriter();
        json.StartObject();
        ClientConnection.WriteSet(json, Connections);
        json.EndObject();
        return json.ToArray();
    }

    public static ProducerConnections Decode(ReadOnlySpan<byte> body) => new(ClientConnection.ReadSet(FastJson.Parse(body)));
}
