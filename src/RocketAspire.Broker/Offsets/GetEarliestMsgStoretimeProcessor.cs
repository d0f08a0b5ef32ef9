using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>
/// GET_EARLIEST_MSG_STORETIME (32): when the first message of a queue was stored, Unix milliseconds; -1 when there is none.
/// </summary>
internal sealed class GetEarliestMsgStoretimeProcessor(MessageStore store)
    : ImmediateProcessor<TopicQueueRequestHeader>(RequestCode.GetEarliestMsgStoretime)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicQueueRequestHeader header)
    {
        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("timestamp", store.EarliestStoreTime(header.Topic, header.QueueId));
        return response;
    }
}
