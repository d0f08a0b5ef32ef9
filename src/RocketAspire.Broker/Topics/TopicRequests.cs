using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Topics;

/// <summary>The requests that create, read and delete topics.</summary>
internal sealed class TopicRequests(TopicConfigTable topics, TopicChanges admin, ILogger logger)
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
        if (TopicAttributes.TryParse(admin.ReadsFieldsOf5 ? header.Attributes : null, out var attributes) is { } wrong)
            return request.CreateResponse(ResponseCode.SystemError, wrong);
        var topic = new TopicConfig
        {
            TopicName = header.Topic,
            ReadQueueNums = header.ReadQueueNums,
            WriteQueueNums = header.WriteQueueNums,
            Perm = header.Perm,
            TopicFilterType = header.TopicFilterType,
            TopicSysFlag = header.TopicSysFlag ?? 0,
            Order = header.Order && admin.ReadsFieldsOf5,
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

    private static List<TopicConfig> Topics(ReadOnlySpan<byte> body) =>
        FastJson.Parse(body)["topicConfigList"].AsList(static item => TopicConfig.Read(item, ""));
}
