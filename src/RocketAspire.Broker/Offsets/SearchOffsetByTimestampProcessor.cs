using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>SEARCH_OFFSET_BY_TIMESTAMP (29): the message of a queue that was stored at a time, or next to it.</summary>
internal sealed class SearchOffsetByTimestampProcessor(MessageStore store, ReleaseRules rules)
    : ImmediateProcessor<SearchOffsetRequestHeader>(RequestCode.SearchOffsetByTimestamp)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, SearchOffsetRequestHeader header)
    {
        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("offset", store.Queries.OffsetByTime(header.Topic, header.QueueId, header.Timestamp, BoundaryOf(header)));
        return response;
    }

    /// <summary>Only clients of 5.x name one.</summary>
    private TimeBoundary BoundaryOf(SearchOffsetRequestHeader header) =>
        header.BoundaryType is null || !rules.ReadsFieldsOf5 ? rules.TimeSearch
        : header.BoundaryType.Equals("upper", StringComparison.OrdinalIgnoreCase) ? TimeBoundary.Upper
        : TimeBoundary.Lower;
}
