using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Topics;

/// <summary>The requests that create, read and delete topics.</summary>
internal sealed class TopicRequests(
    TopicConfigTable topics, TopicChanges admin, MessageStore store, BrokerAddress address, ReleaseRules rules, ILogger logger)
{
    public RemotingCommand Get(RemotingCommand request, TopicRequestHeader header)
    {
        return topics.Find(header.Topic) is { } topic
            ? request.CreateResponse(ResponseCode.Success, body: topic.Encode())
            : request.CreateResponse(ResponseCode.TopicNotExist, $"No topic in this broker. topic: {header.Topic}");
    }

    /// <summary>
    /// UPDATE_AND_CREATE_TOPIC (17): creates a topic or changes its queues and permissions; answered when it is on disk and the name
    /// servers know.
    /// </summary>
    public async ValueTask<RemotingCommand?> PutAsync(
        RemotingConnection connection, RemotingCommand request, CreateTopicRequestHeader header, CancellationToken cancellationToken)
    {
        // Readiness asks for it on any broker; ours has it from the start.
        if (header.Topic == TopicNames.Probe) return request.CreateResponse(ResponseCode.Success);
        if (TopicAttributes.TryParse(rules.ReadsFieldsOf5 ? header.Attributes : null, out var attributes) is { } wrong)
            return request.CreateResponse(ResponseCode.SystemError, wrong);
        var topic = new TopicConfig
        {
            TopicName = header.Topic,
            ReadQueueNums = header.ReadQueueNums,
            WriteQueueNums = header.WriteQueueNums,
            Perm = header.Perm,
            TopicFilterType = header.TopicFilterType,
            TopicSysFlag = header.TopicSysFlag ?? 0,
            Order = header.Order && rules.ReadsFieldsOf5,
            Attributes = attributes,
        };
        if (await admin.PutAsync([topic], cancellationToken).ConfigureAwait(false) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        Log.TopicChanged(logger, header.Topic, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>UPDATE_AND_CREATE_TOPIC_LIST (18, from 5.x): several topics at once, all or none.</summary>
    public async ValueTask<RemotingCommand?> PutListAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Read(Topics, out var topics) is { } unreadable) return unreadable;
        if (await admin.PutAsync(topics, cancellationToken).ConfigureAwait(false) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        Log.TopicChanged(logger, string.Join(',', topics.ConvertAll(static topic => topic.TopicName)), connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>
    /// DELETE_TOPIC_IN_BROKER (215): deletes the topic, its queues and all offsets in it. Its messages stay in the log until their files
    /// expire.
    /// </summary>
    public async ValueTask<RemotingCommand?> DeleteAsync(
        RemotingConnection connection, RemotingCommand request, TopicRequestHeader header, CancellationToken cancellationToken)
    {
        if (await admin.DeleteAsync(header.Topic, cancellationToken).ConfigureAwait(false) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        Log.TopicDeleted(logger, header.Topic, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>
    /// DELETE_TOPIC_IN_BROKER_LIST (5002): deletes several topics as <see cref="DeleteAsync"/> deletes one. The first that
    /// can't be deleted ends the request.
    /// </summary>
    public async ValueTask<RemotingCommand?> DeleteListAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Read(TopicList.Decode, out var body, ResponseCode.InvalidParameter) is { } unreadable) return unreadable;
        foreach (var topic in body.Topics)
            if (admin.WhyNotDeletable(topic) is { } refusal) return request.CreateResponse(refusal.Code, refusal.Remark);
        foreach (var topic in body.Topics)
        {
            if (await admin.DeleteAsync(topic, cancellationToken).ConfigureAwait(false) is { } refusal)
                return request.CreateResponse(refusal.Code, refusal.Remark);
            Log.TopicDeleted(logger, topic, connection.RemoteAddress);
        }

        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>GET_TOPIC_STATS_INFO (202): first and last message of each of a topic's queues.</summary>
    public RemotingCommand GetStats(RemotingCommand request, TopicRequestHeader header)
    {
        if (topics.Find(header.Topic) is not { } topic)
            return request.CreateResponse(ResponseCode.TopicNotExist, $"topic[{header.Topic}] not exist");

        var count = rules.TopicStatsListReadQueues ? Math.Max(topic.WriteQueueNums, topic.ReadQueueNums) : topic.WriteQueueNums;
        var queues = new List<KeyValuePair<MessageQueue, TopicOffset>>(count);
        for (var queueId = 0; queueId < count; queueId++)
        {
            var (min, max) = store.QueueBounds(header.Topic, queueId);
            var updatedAt = max > min ? store.StoreTimeAt(header.Topic, queueId, max - 1) : 0;
            queues.Add(
                new(new(header.Topic, address.BrokerName, queueId), new(Math.Max(0, min), Math.Max(0, max), Math.Max(0, updatedAt)))
            );
        }

        return request.CreateResponse(ResponseCode.Success, body: new TopicStatsTable(queues).Encode(StandardJson.IsWanted(request)));
    }

    private static List<TopicConfig> Topics(ReadOnlySpan<byte> body) =>
        FastJson.Parse(body)["topicConfigList"].AsList(static item => TopicConfig.Read(item, ""));
}
