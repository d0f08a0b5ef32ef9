namespace RocketAspire.Protocol.Bodies;

internal sealed record ProducerConnections(IReadOnlyList<ClientConnection> Connections)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("connectionSet", Connections);
        return json.EndBody();
    }
}
