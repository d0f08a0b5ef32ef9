using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Pulling;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Offsets;

/// <summary>UPDATE_CONSUMER_OFFSET (15). A slave takes it too: its consumers must not start over while the master is gone.</summary>
/// <param name="storeAtFollower">Takes an offset at a follower that gets none from its leader; returns false on each other node.</param>
internal sealed class OffsetUpdates(
    TopicConfigTable topics,
    SubscriptionGroupTable groups,
    ConsumerOffsetTable offsets,
    OutdatedOffsets outdated,
    LiteGroups liteGroups,
    ReleaseRules rules,
    Func<TableDelta, bool> storeAtFollower)
{
    public const string NotLeader = "service not available now: only the group's leader takes offsets, once it has read its log";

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
        if (!offsets.TakesChanges && !rules.PullsStopOffsetCopies)
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, NotLeader);

        // Consumers commit once more after their topic or group was deleted. That offset would make a new one of the same name skip
        // messages.
        if (rules.ChecksOwnerOfOffset
            && groups.Peek(header.ConsumerGroup) is null
            && !(rules.TakesOffsetOfNewGroup && groups.IsExpected(header.ConsumerGroup)))
        {
            return request.CreateResponse(ResponseCode.SubscriptionGroupNotExist, $"Group {header.ConsumerGroup} not exist!");
        }

        if (groups.Peek(header.ConsumerGroup) is null && groups.WhyNoRoom(header.ConsumerGroup) is { } full)
            return request.CreateResponse(full.Code, full.Remark);

        if (rules.ChecksOwnerOfOffset && topics.Find(header.Topic) is null)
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
            : rules.PullsStopOffsetCopies
                && storeAtFollower(offsets.DeltaOf(header.ConsumerGroup, header.Topic, header.QueueId, header.CommitOffset));
        return isStored
            ? request.CreateResponse(ResponseCode.Success)
            : request.CreateResponse(ResponseCode.ServiceNotAvailable, NotLeader);
    }
}
