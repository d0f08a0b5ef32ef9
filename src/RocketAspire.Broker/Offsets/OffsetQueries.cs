using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>The requests that read the offsets of consumer groups.</summary>
internal sealed class OffsetQueries(ConsumerOffsetTable offsets, ReportedOffsets reported, MessageStore store, LiveOptions liveOptions)
{
    private readonly ReleaseRules _rules = liveOptions.Current.Rules;
    private readonly RecentMessages _recent = new(store, liveOptions);

    public RemotingCommand Get(RemotingCommand request, QueryConsumerOffsetRequestHeader header)
    {
        var offset = reported.Query(header.ConsumerGroup, header.Topic, header.QueueId);
        if (offset < 0)
        {
            if ((_rules.ReadsFieldsOf5 && !header.SetZeroIfNotFound) || !IsYoung(header))
                return request.CreateResponse(ResponseCode.QueryNotFound, "Not found, maybe this group consumer boot first");

            offset = 0;
        }

        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("offset", offset);
        return response;
    }

    /// <summary>
    /// QUERY_CORRECTION_OFFSET (308): the least progress that any group has in each queue of a topic; <see cref="long.MaxValue"/> where
    /// the group that is compared lies behind that.
    /// </summary>
    public RemotingCommand GetCorrections(RemotingCommand request, QueryCorrectionOffsetRequestHeader header)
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

    /// <summary>A young queue is read from its start, so that a group that comes with a new topic misses nothing.</summary>
    private bool IsYoung(QueryConsumerOffsetRequestHeader header)
    {
        var (min, max) = store.QueueBounds(header.Topic, header.QueueId);
        return min <= 0 && (max <= 0 ? _rules.EmptyQueueStartsAtZero : _recent.HasFirst(header.Topic, header.QueueId));
    }
}
