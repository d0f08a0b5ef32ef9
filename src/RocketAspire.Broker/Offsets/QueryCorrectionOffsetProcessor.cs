using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>
/// QUERY_CORRECTION_OFFSET (308): the least progress that any group has in each queue of a topic; <see cref="long.MaxValue"/> where
/// the group that is compared lies behind that.
/// </summary>
internal sealed class QueryCorrectionOffsetProcessor(ConsumerOffsetTable offsets, MessageStore store)
    : ImmediateProcessor<QueryCorrectionOffsetRequestHeader>(RequestCode.QueryCorrectionOffset)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, QueryCorrectionOffsetRequestHeader header)
    {
        var filtered = header.FilterGroups?.Split(',') ?? [];
        var least = new SortedDictionary<int, long>();
        foreach (var group in offsets.GroupsOf(header.Topic))
        {
            if (Array.IndexOf(filtered, group) >= 0) continue;
            foreach (var (queueId, offset) in offsets.Offsets(group, header.Topic))
            {
                // An offset before the queue's start will be corrected anyway.
                if (offset < store.QueueBounds(header.Topic, queueId).Min) continue;
                if (!least.TryGetValue(queueId, out var known) || offset < known) least[queueId] = offset;
            }
        }

        foreach (var (queueId, offset) in offsets.Offsets(header.CompareGroup, header.Topic))
        {
            if (least.TryGetValue(queueId, out var known) && known > offset) least[queueId] = long.MaxValue;
        }

        return request.CreateResponse(ResponseCode.Success, body: new CorrectionOffsets(least).Encode(StandardJson.IsWanted(request)));
    }
}
