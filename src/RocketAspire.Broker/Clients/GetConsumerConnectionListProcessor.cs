using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

internal sealed class GetConsumerConnectionListProcessor(ConsumerGroupTable consumers)
    : ImmediateProcessor<ConsumerGroupRequestHeader>(RequestCode.GetConsumerConnectionList)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, ConsumerGroupRequestHeader header)
    {
        return consumers.Describe(header.ConsumerGroup) is { } connections
            ? request.CreateResponse(ResponseCode.Success, body: connections.Encode())
            : request.CreateResponse(ResponseCode.ConsumerNotOnline, $"the consumer group[{header.ConsumerGroup}] not online");
    }
}
