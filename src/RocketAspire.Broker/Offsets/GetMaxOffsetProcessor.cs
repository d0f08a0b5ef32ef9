using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>GET_MAX_OFFSET (30): one past the last message of a queue; 0 for one that doesn't exist.</summary>
internal sealed class GetMaxOffsetProcessor(MessageStore store) : ImmediateProcessor<TopicQueueRequestHeader>(RequestCode.GetMaxOffset)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicQueueRequestHeader header)
    {
        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("offset", Math.Max(0, store.QueueBounds(header.Topic, header.QueueId).Max));
        return response;
    }
}
