namespace RocketAspire.Protocol.Bodies;

internal sealed record ProducerConnections(IReadOnlyList<ClientConnection> Connections)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        ClientConnection.WriteSet(json, Connections);
        return json.EndBody();
    }

    public static ProducerConnections Decode(ReadOnlySpan<byte> body) => new(ClientConnection.ReadSet(FastJson.Parse(body)));
}
