using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>The requests that read, store and copy the offsets of consumer groups.</summary>
/// <param name="storeAtFollower">Takes an offset at a follower that gets none from its leader; returns false on each other node.</param>
internal sealed class OffsetRequests(
    TopicConfigTable topics,
    SubscriptionGroupTable groups,
    ConsumerOffsetTable offsets,
    ReportedOffsets reported,
    OutdatedOffsets outdated,
    ConsumerGroupTable consumers,
    LiteGroups liteGroups,
    MessageStore store,
    ITableCommit commit,
    LiveOptions liveOptions,
    Func<TableDelta, bool> storeAtFollower)
{
    public const string NotLeader = "service not available now: only the group's leader takes offsets, once it has read its log";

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

    /// <summary>UPDATE_CONSUMER_OFFSET (15). A slave takes it too: its consumers must not start over while the master is gone.</summary>
    public RemotingCommand Update(RemotingCommand request, UpdateConsumerOffsetRequestHeader header)
    {
        if (header.CommitOffset < 0 || header.QueueId < 0)
        {
            return request.CreateResponse(
                ResponseCode.SystemError,
                $"offset {header.CommitOffset} of queue {header.QueueId} can't be: both count from 0"
            );
        }

        // Checked first: a follower may not know the group yet, and the client must ask the leader.
        if (!offsets.TakesChanges && !_rules.PullsStopOffsetCopies)
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, NotLeader);

        // Consumers commit once more after their topic or group was deleted. That offset would make a new one of the same name skip
        // messages.
        if (_rules.ChecksOwnerOfOffset
            && groups.Peek(header.ConsumerGroup) is null
            && !(_rules.TakesOffsetOfNewGroup && groups.IsExpected(header.ConsumerGroup)))
        {
            return request.CreateResponse(ResponseCode.SubscriptionGroupNotExist, $"Group {header.ConsumerGroup} not exist!");
        }

        if (groups.Peek(header.ConsumerGroup) is null && groups.WhyNoRoom(header.ConsumerGroup) is { } full)
            return request.CreateResponse(full.Code, full.Remark);

        if (_rules.ChecksOwnerOfOffset && topics.Find(header.Topic) is null)
            return request.CreateResponse(ResponseCode.TopicNotExist, $"Topic {header.Topic} not exist!");

        if (liteGroups.ParentOf(header.ConsumerGroup) == header.Topic)
            return request.CreateResponse(ResponseCode.SystemError, LiteGroups.WhyNoQueueOffset(header.ConsumerGroup, header.Topic));

        // The consumer doesn't know of the reset yet, and its offset would undo it.
        if (offsets.Resets.Has(header.ConsumerGroup, header.Topic, header.QueueId))
            return request.CreateResponse(ResponseCode.Success, OffsetRemarks.ResetPending);

        if (outdated.Contains(header.Topic, header.QueueId, header.CommitOffset))
        {
            return request.CreateResponse(
                ResponseCode.SystemError, $"offset {header.CommitOffset} is beyond the end of the queue: its topic was deleted meanwhile");
        }

        // Consumers that pop commit no offsets, so for their queues this request comes from a tool.
        var isStored = offsets.TakesChanges
            ? offsets.Reset(header.ConsumerGroup, header.Topic, header.QueueId, header.CommitOffset)
            : _rules.PullsStopOffsetCopies
                && storeAtFollower(offsets.DeltaOf(header.ConsumerGroup, header.Topic, header.QueueId, header.CommitOffset));
        return isStored
            ? request.CreateResponse(ResponseCode.Success)
            : request.CreateResponse(ResponseCode.ServiceNotAvailable, NotLeader);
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

    public async ValueTask<RemotingCommand?> CloneAsync(
        RemotingConnection connection, RemotingCommand request, CloneGroupOffsetRequestHeader header, CancellationToken cancellationToken)
    {
        // A slave's offsets are its master's.
        if (liveOptions.Current.IsSlave) return request.CreateResponse(ResponseCode.SystemError, Refusal.SlaveRemark);
        if (commit.Begin(out var ticket) is { } notHere) return request.CreateResponse(notHere.Code, notHere.Remark);
        if (!offsets.PrepareReset())
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, NotLeader);
        foreach (var topic in string.IsNullOrWhiteSpace(header.Topic) ? liteGroups.TopicsOf(header.SrcGroup) : [header.Topic])
        {
            if (topics.Find(topic) is null) continue;
            if (
                !header.Offline
                && consumers.SubscriptionCount(header.SrcGroup) > 0
                && consumers.FindSubscription(header.SrcGroup, topic, out _) is null
            )
            {
                continue;
            }
            if (liteGroups.ParentOf(header.SrcGroup) == topic) liteGroups.Clone(header.SrcGroup, header.DestGroup, topic);
            foreach (var (queueId, offset) in offsets.Offsets(header.SrcGroup, topic))
                offsets.Reset(header.DestGroup, topic, queueId, Math.Max(offset, reported.Query(header.SrcGroup, topic, queueId)));
        }

        return await commit.CommitAsync(ticket).ConfigureAwait(false) is { } failed
            ? request.CreateResponse(failed.Code, failed.Remark)
            : request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>A young queue is read from its start, so that a group that comes with a new topic misses nothing.</summary>
    private bool IsYoung(QueryConsumerOffsetRequestHeader header)
    {
        var (min, max) = store.QueueBounds(header.Topic, header.QueueId);
        return min <= 0 && (max <= 0 ? _rules.EmptyQueueStartsAtZero : _recent.HasFirst(header.Topic, header.QueueId));
    }
}
