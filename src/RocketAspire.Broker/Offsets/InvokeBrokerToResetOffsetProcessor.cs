using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Offsets;

/// <summary>
/// INVOKE_BROKER_TO_RESET_OFFSET (222): tells a group's consumers to go on where its queues stood at a time (RESET_CONSUMER_CLIENT_OFFSET,
/// 220).
/// </summary>
/// <remarks>
/// Unless one queue is asked for, the consumers commit the new offsets themselves; when none is online, the asking tool does, also for a
/// group that has settings and never consumed. Source: Broker2Client.resetOffset of
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/client/net/Broker2Client.java
/// </remarks>
internal sealed class InvokeBrokerToResetOffsetProcessor(
    ReplicatedTables tables, ConsumerGroupTable consumers, LiteGroups liteGroups, MessageStore store, BrokerAddress address,
    LiveOptions liveOptions, ILogger logger)
{
    private readonly ReleaseRules _rules = liveOptions.Current.Rules;

    public RemotingCommand Process(RemotingConnection connection, RemotingCommand request, ResetOffsetRequestHeader header)
    {
        if (liteGroups.ParentOf(header.Group) == header.Topic) return ResetLiteTopics(connection, request, header);
        if (!liteGroups.ShowsParents && GroupAttributes.LiteTopicOf(tables.Groups.Peek(header.Group)) == header.Topic)
            ReleaseLog.LiteTopicsNotReset(logger, header.Group, header.Topic);
        if (liveOptions.Current.UseServerSideResetOffset) return ResetInBroker(connection, request, header);
        if (tables.Topics.Find(header.Topic) is not { } topic)
        {
            return request.CreateResponse(
                ResponseCode.SystemError,
                $"[reset-offset] reset offset failed, no topic in this broker. topic={header.Topic}"
            );
        }

        if (header.QueueId is { } only && _rules.ReadsFieldsOf5) return ResetQueue(connection, request, header, topic, only);
        var targets = new List<KeyValuePair<MessageQueue, long>>();
        for (var queueId = 0; queueId < topic.WriteQueueNums; queueId++)
        {
            if (Target(header, queueId) is not { } target) return UnknownGroup(request, header);

            targets.Add(new(new(header.Topic, address.BrokerName, queueId), target));
        }

        if (Tell(request, header, new QueueOffsetsBody(targets)) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        Log.OffsetsReset(logger, header.Group, header.Topic, header.Timestamp, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success, body: new QueueOffsetsBody(targets).Encode(StandardJson.IsWanted(request)));
    }

    /// <summary>
    /// The broker notes the new offset itself: 5.x's tools ask for one queue whether consumers are online or not, and do nothing more.
    /// </summary>
    private RemotingCommand ResetQueue(
        RemotingConnection connection, RemotingCommand request, ResetOffsetRequestHeader header, TopicConfig topic, int queueId)
    {
        if (queueId >= Math.Max(topic.WriteQueueNums, topic.ReadQueueNums))
            return request.CreateResponse(ResponseCode.SystemError, $"topic {header.Topic} has no queue {queueId}");

        if (Target(header, queueId) is not { } target) return UnknownGroup(request, header);
        if (header.Offset is { } wanted)
        {
            var (min, max) = store.QueueBounds(header.Topic, queueId);
            if (wanted < min || wanted > max)
                return request.CreateResponse(ResponseCode.SystemError, $"Target offset {wanted} not in consume queue range [{min}-{max}]");

            target = wanted;
        }

        if (!tables.ConsumerOffsets.Reset(header.Group, header.Topic, queueId, target))
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, OffsetUpdates.NotLeader);

        var body = new QueueOffsetsBody([new(new(header.Topic, address.BrokerName, queueId), target)]);
        var refusal = consumers.Clients(header.Group).Count > 0 ? Tell(request, header, body) : null;
        if (refusal is { } reason) return request.CreateResponse(reason.Code, reason.Remark);
        tables.ConsumerOffsets.Pulled.Remove(header.Group, header.Topic);
        Log.QueueOffsetReset(logger, header.Group, header.Topic, queueId, target, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success, body: body.Encode(StandardJson.IsWanted(request)));
    }

    /// <summary>Consumers of lite topics keep no offsets, so the broker sets them. The answer has the offsets of the statistics.</summary>
    private RemotingCommand ResetLiteTopics(RemotingConnection connection, RemotingCommand request, ResetOffsetRequestHeader header)
    {
        if (header.QueueId is not null)
            return request.CreateResponse(ResponseCode.SystemError, LiteGroups.WhyNoQueueOffset(header.Group, header.Topic));
        if (liveOptions.IsSlave) return request.CreateResponse(ResponseCode.SystemError, "a slave resets no offsets; ask its master");
        if (!liteGroups.Reset(header.Group, header.Topic, header.Timestamp, maySkip: header.IsForce))
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, OffsetUpdates.NotLeader);
        var backlog = liteGroups.Backlog(header.Group, header.Topic) ?? [];
        var targets = new List<KeyValuePair<MessageQueue, long>>();
        for (var queueId = 0; queueId < tables.Topics.Find(header.Topic)?.ReadQueueNums; queueId++)
        {
            var offset = store.QueueBounds(header.Topic, queueId).Max - backlog.GetValueOrDefault(queueId).Left;
            targets.Add(new(new(header.Topic, address.BrokerName, queueId), Math.Max(0, offset)));
        }

        Log.OffsetsReset(logger, header.Group, header.Topic, header.Timestamp, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success, body: new QueueOffsetsBody(targets).Encode(StandardJson.IsWanted(request)));
    }

    /// <summary>Sets the offsets whether consumers are online or not, and also forward without <c>isForce</c>.</summary>
    private RemotingCommand ResetInBroker(RemotingConnection connection, RemotingCommand request, ResetOffsetRequestHeader header)
    {
        if (liveOptions.IsSlave) return request.CreateResponse(ResponseCode.SystemError, "a slave resets no offsets; ask its master");
        if (tables.Topics.Find(header.Topic) is not { } topic)
            return request.CreateResponse(ResponseCode.TopicNotExist, $"Topic {header.Topic} not exist!");
        if (tables.Groups.Peek(header.Group) is null)
            return request.CreateResponse(ResponseCode.SubscriptionGroupNotExist, $"Group {header.Group} not exist!");
        var targets = new List<KeyValuePair<MessageQueue, long>>();
        foreach (var queueId in header.QueueId is { } only ? [only] : Enumerable.Range(0, topic.ReadQueueNums))
        {
            var wanted = header.QueueId is null ? null : header.Offset;
            var (min, max) = store.QueueBounds(header.Topic, queueId);
            if (wanted < min || wanted > max + 1)
                return request.CreateResponse(ResponseCode.SystemError, $"Target offset {wanted} not in consume queue range [{min}-{max}]");
            var target = wanted ?? (header.Timestamp < 0 ? max : OffsetAtTime(header, queueId));
            if (!tables.ConsumerOffsets.Reset(header.Group, header.Topic, queueId, target))
                return request.CreateResponse(ResponseCode.ServiceNotAvailable, OffsetUpdates.NotLeader);
            tables.ConsumerOffsets.Resets.Add(header.Group, header.Topic, queueId, target);
            tables.ConsumerOffsets.Pulled.Remove(header.Group, header.Topic);
            targets.Add(new(new(header.Topic, address.BrokerName, queueId), target));
        }

        Log.OffsetsReset(logger, header.Group, header.Topic, header.Timestamp, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success, body: new QueueOffsetsBody(targets).Encode(StandardJson.IsWanted(request)));
    }

    private long OffsetAtTime(ResetOffsetRequestHeader header, int queueId) =>
        Math.Max(0, store.Queries.OffsetByTime(header.Topic, queueId, header.Timestamp, _rules.TimeSearch));

    private static RemotingCommand UnknownGroup(RemotingCommand request, ResetOffsetRequestHeader header) =>
        request.CreateResponse(ResponseCode.SystemError, $"THe consumer group <{header.Group}> not exist");

    /// <summary>Null when the group is unknown here.</summary>
    private long? Target(ResetOffsetRequestHeader header, int queueId)
    {
        var consumed = tables.ConsumerOffsets.Query(header.Group, header.Topic, queueId);
        if (consumed < 0 && (_rules.ResetNeedsOffsets || tables.Groups.Peek(header.Group) is null)) return null;
        var there = header.Timestamp == -1 ? store.QueueBounds(header.Topic, queueId).Max : OffsetAtTime(header, queueId);
        return header.IsForce || consumed < 0 || there < consumed ? there : consumed;
    }

    private Refusal? Tell(RemotingCommand request, ResetOffsetRequestHeader header, QueueOffsetsBody body)
    {
        var clients = consumers.Clients(header.Group);
        if (clients.Count == 0)
        {
            return new(
                ResponseCode.ConsumerNotOnline,
                $"Consumer not online, so can not reset offset, Group: {header.Group} Topic: {header.Topic} Timestamp: {header.Timestamp}");
        }

        // As in Apache, the requester's language decides the format: the C++ tool resets C++ clients.
        var bytes = request.Language == LanguageCode.Cpp ? body.EncodeForC() : body.Encode(quoteKeys: false);
        foreach (var client in clients)
        {
            if (client.Version < RocketMQVersion.V3_0_7)
                return new(ResponseCode.SystemError, $"the client does not support this feature. version={client.Version}");

            client.Connection.SendOneway(RemotingCommand.CreateRequest(RequestCode.ResetConsumerClientOffset, header.ToExtFields(), bytes));
        }

        return null;
    }
}
