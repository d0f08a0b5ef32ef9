using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Sending;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Heartbeats;

/// <summary>The requests by which clients announce themselves and their subscriptions, and leave.</summary>
internal sealed class HeartbeatRequests(
    ProducerTable producers, ConsumerGroupTable consumers, SubscriptionGroupTable groups, SendCheck check, FilterFactory filters,
    ReleaseRules rules, ILogger logger)
{
    /// <summary>HEART_BEAT (34): a client names its groups and their subscriptions; its consumer groups get their retry topics.</summary>
    public RemotingCommand Register(RemotingConnection connection, RemotingCommand request)
    {
        HeartbeatData heartbeat;
        try
        {
            heartbeat = HeartbeatData.Decode(request.Body.Span);
        }
        catch (FastJsonException e)
        {
            return request.CreateResponse(ResponseCode.SystemError, "the heartbeat can't be read: " + e.Message);
        }

        foreach (var consumer in heartbeat.Consumers)
        {
            if (TopicNames.WhyInvalidGroup(consumer.GroupName) is { } invalid)
                return request.CreateResponse(ResponseCode.SystemError, invalid);
        }

        Refusal? noRoom = null;
        foreach (var consumer in heartbeat.Consumers)
        {
            var group = groups.FindWithinLimit(consumer.GroupName, out var full);
            noRoom ??= full;
            if (full is not null || (group is null && !rules.RegistersUnknownGroups)) continue;
            if (group is not null) check.EnsureRetryTopic(group, consumer.UnitMode);
            if (consumers.Register(consumer, connection, heartbeat.ClientId, request.Language, request.Version))
                Log.ConsumerChanged(logger, consumer.GroupName, heartbeat.ClientId);
        }

        foreach (var producer in heartbeat.Producers)
            producers.Register(producer, connection, heartbeat.ClientId, request.Language, request.Version);

        // Errors are returned only now, so that one refused group or wrong expression doesn't block the client's other groups.
        if (noRoom is { } beyond) return request.CreateResponse(beyond.Code, beyond.Remark);
        return FirstWrongFilter(heartbeat) is { } refusal && rules.ChecksFiltersInHeartbeat
            ? request.CreateResponse(refusal.Code, refusal.Remark)
            : request.CreateResponse(ResponseCode.Success);
    }

    public RemotingCommand Unregister(RemotingConnection connection, RemotingCommand request, UnregisterClientRequestHeader header)
    {
        if (header.ProducerGroup is { } producer) producers.Unregister(producer, connection);
        if (header.ConsumerGroup is { } consumer) consumers.Unregister(consumer, connection);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>PROXIED_CONSUMERS (7304), ours alone: a proxy tells which consumers are connected to it.</summary>
    public RemotingCommand RegisterProxied(RemotingConnection connection, RemotingCommand request)
    {
        try
        {
            consumers.Proxied.Register(connection, ProxiedConsumersBody.Decode(request.Body.Span).Consumers);
            return request.CreateResponse(ResponseCode.Success);
        }
        catch (FastJsonException e)
        {
            return request.CreateResponse(ResponseCode.SystemError, e.Message);
        }
    }

    /// <summary>CHECK_CLIENT_CONFIG (46): whether this broker can filter as a consumer wants to.</summary>
    public RemotingCommand CheckFilter(RemotingCommand request)
    {
        // Old clients ask with an empty body.
        if (request.Body.IsEmpty) return request.CreateResponse(ResponseCode.Success);
        if (request.Read(CheckClientBody.Decode, out var body) is { } unreadable) return unreadable;
        return body.Subscription is { } subscription && filters.Check(subscription) is { } refusal
            ? request.CreateResponse(refusal.Code, refusal.Remark)
            : request.CreateResponse(ResponseCode.Success);
    }

    private Refusal? FirstWrongFilter(HeartbeatData heartbeat)
    {
        foreach (var consumer in heartbeat.Consumers)
        {
            foreach (var subscription in consumer.Subscriptions)
            {
                if (filters.Check(subscription) is not { } refusal) continue;
                Log.FilterRefused(logger, consumer.GroupName, heartbeat.ClientId, refusal.Remark);
                return refusal;
            }
        }

        return null;
    }
}
