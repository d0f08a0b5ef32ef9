using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Offsets;

/// <summary>CLONE_GROUP_OFFSET (314): gives one group the offsets of another.</summary>
internal sealed class OffsetClones(
    TopicConfigTable topics,
    ConsumerOffsetTable offsets,
    ReportedOffsets reported,
    ConsumerGroupTable consumers,
    LiteGroups liteGroups,
    ITableCommit commit,
    LiveOptions liveOptions)
{
    public async ValueTask<RemotingCommand?> CloneAsync(
        RemotingConnection connection, RemotingCommand request, CloneGroupOffsetRequestHeader header, CancellationToken cancellationToken)
    {
        // A slave's offsets are its master's.
        if (liveOptions.Current.IsSlave) return request.CreateResponse(ResponseCode.SystemError, Refusal.SlaveRemark);
        if (commit.Begin(out var ticket) is { } notHere) return request.CreateResponse(notHere.Code, notHere.Remark);
        if (!offsets.PrepareReset())
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, OffsetUpdates.NotLeader);
        foreach (var topic in string.IsNullOrWhiteSpace(header.Topic) ? liteGroups.TopicsOf(header.SrcGroup) : [header.Topic])
        {
            if (topics.Find(topic) is null) continue;
            if (!header.Offline && consumers.HasLeft(header.SrcGroup, topic)) continue;
            if (liteGroups.ParentOf(header.SrcGroup) == topic) liteGroups.Clone(header.SrcGroup, header.DestGroup, topic);
            foreach (var (queueId, offset) in offsets.Offsets(header.SrcGroup, topic))
                offsets.Reset(header.DestGroup, topic, queueId, Math.Max(offset, reported.Query(header.SrcGroup, topic, queueId)));
        }

        return await commit.CommitAsync(ticket).ConfigureAwait(false) is { } failed
            ? request.CreateResponse(failed.Code, failed.Remark)
            : request.CreateResponse(ResponseCode.Success);
    }
}
