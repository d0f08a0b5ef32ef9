using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

internal sealed class QueryConsumerOffsetProcessor(
    ReportedOffsets offsets, MessageStore store, RecentMessages recent, ReleaseRules rules)
    : ImmediateProcessor<QueryConsumerOffsetRequestHeader>(RequestCode.QueryConsumerOffset)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, QueryConsumerOffsetRequestHeader header)
    {
        var offset = offsets.Query(header.ConsumerGroup, header.Topic, header.QueueId);
        if (offset < 0)
        {
            if ((rules.ReadsFieldsOf5 && !header.SetZeroIfNotFound) || !IsYoung(header))
                return request.CreateResponse(ResponseCode.QueryNotFound, "Not found, maybe this group consumer boot first");

            offset = 0;
        }

        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("offset", offset);
        return response;
    }

    /// <summary>A young queue is read from its start, so that a group that comes with a new topic misses nothing.</summary>
    private bool IsYoung(QueryConsumerOffsetRequestHeader header)
    {
        var (min, max) = store.QueueBounds(header.Topic, header.QueueId);
        return min <= 0 && (max <= 0 ? rules.EmptyQueueStartsAtZero : recent.HasFirst(header.Topic, header.QueueId));
    }
}
