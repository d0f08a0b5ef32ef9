using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

internal sealed class GetProducerConnectionListProcessor(ProducerTable producers)
    : ImmediateProcessor<GetProducerConnectionListRequestHeader>(RequestCode.GetProducerConnectionList)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, GetProducerConnectionListRequestHeader header)
    {
        return producers.Find(header.ProducerGroup) is { } clients
            ? request.CreateResponse(
                ResponseCode.Success,
                body: new ProducerConnections(clients.ConvertAll(static client => client.Describe())).Encode()
            )
            : request.CreateResponse(ResponseCode.SystemError, $"the producer group[{header.ProducerGroup}] not exist");
    }
}
