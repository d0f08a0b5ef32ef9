using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>Where a queue begins and ends, and which message belongs to a time.</summary>
internal sealed class QueueRequests(MessageStore store, ReleaseRules rules)
{
    /// <summary>GET_MIN_OFFSET (31): the first message of a queue; 0 for one that doesn't exist.</summary>
    public RemotingCommand GetMinOffset(RemotingCommand request, TopicQueueRequestHeader header) =>
        Answer(request, "offset", Math.Max(0, store.QueueBounds(header.Topic, header.QueueId).Min));

    /// <summary>GET_MAX_OFFSET (30): one past the last message of a queue; 0 for one that doesn't exist.</summary>
    public RemotingCommand GetMaxOffset(RemotingCommand request, TopicQueueRequestHeader header) =>
        Answer(request, "offset", Math.Max(0, store.QueueBounds(header.Topic, header.QueueId).Max));

    /// <summary>
    /// GET_EARLIEST_MSG_STORETIME (32): when the first message of a queue was stored, Unix milliseconds; -1 when there is none.
    /// </summary>
    public RemotingCommand GetEarliestStoreTime(RemotingCommand request, TopicQueueRequestHeader header) =>
        Answer(request, "timestamp", store.EarliestStoreTime(header.Topic, header.QueueId));

    /// <summary>SEARCH_OFFSET_BY_TIMESTAMP (29): the message of a queue that was stored at a time, or next to it.</summary>
    public RemotingCommand SearchOffset(RemotingCommand request, SearchOffsetRequestHeader header) =>
        Answer(request, "offset", store.Queries.OffsetByTime(header.Topic, header.QueueId, header.Timestamp, BoundaryOf(header)));

    private static RemotingCommand Answer(RemotingCommand request, string field, long value)
    {
        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add(field, value);
        return response;
    }

    /// <summary>Only clients of 5.x name one.</summary>
    private TimeBoundary BoundaryOf(SearchOffsetRequestHeader header) =>
        header.BoundaryType is null || !rules.ReadsFieldsOf5 ? rules.TimeSearch
        : header.BoundaryType.Equals("upper", StringComparison.OrdinalIgnoreCase) ? TimeBoundary.Upper
        : TimeBoundary.Lower;
}
