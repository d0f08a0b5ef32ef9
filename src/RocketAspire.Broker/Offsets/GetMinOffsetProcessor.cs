using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>GET_MIN_OFFSET (31): the first message of a queue; 0 for one that doesn't exist.</summary>
internal sealed class GetMinOffsetProcessor(MessageStore store) : ImmediateProcessor<TopicQueueRequestHeader>(RequestCode.GetMinOffset)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicQueueRequestHeader header)
    {
        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("offset", Math.Max(0, store.QueueBounds(header.Topic, header.QueueId).Min));
        return response;
    }
}
