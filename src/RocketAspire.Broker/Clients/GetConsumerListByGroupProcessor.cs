using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>GET_CONSUMER_LIST_BY_GROUP (38): the clients among which a group's queues are shared out.</summary>
internal sealed class GetConsumerListByGroupProcessor(ConsumerGroupTable consumers)
    : ImmediateProcessor<ConsumerGroupRequestHeader>(RequestCode.GetConsumerListByGroup)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, ConsumerGroupRequestHeader header)
    {
        var ids = consumers.ClientIds(header.ConsumerGroup);
        return ids.Count > 0
            ? request.CreateResponse(ResponseCode.Success, body: new ConsumerIdList(ids).Encode())
            : request.CreateResponse(ResponseCode.SystemError, $"no consumer for this group, {header.ConsumerGroup}");
    }
}
