using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

internal sealed class GetAllProducerInfoProcessor(ProducerTable producers, TimeProvider time)
    : ImmediateProcessor(RequestCode.GetAllProducerInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var groups = new SortedDictionary<string, IReadOnlyList<ProducerInfo>>(StringComparer.Ordinal);
        foreach (var (group, clients) in producers.All()) groups[group] = clients.ConvertAll(Describe);
        return request.CreateResponse(ResponseCode.Success, body: new ProducerTableInfo(groups).Encode());
    }

    private ProducerInfo Describe(ClientInfo client)
    {
        var described = client.Describe();
        var seenAt = time.GetUtcNow() - time.GetElapsedTime(client.SeenAt);
        return new(
            client.ClientId,
            // Apache writes the address as Java does.
            "/" + described.ClientAddr,
            described.Language,
            described.Version,
            seenAt.ToUnixTimeMilliseconds()
        );
    }
}
