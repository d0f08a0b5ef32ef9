using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Sending;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Heartbeats;

/// <summary>HEART_BEAT (34): a client names its groups and what they subscribe to; its consumer groups get their retry topics.</summary>
internal sealed class HeartBeatProcessor(
    ProducerTable producers, ConsumerGroupTable consumers, SubscriptionGroupTable groups, SendCheck check, FilterFactory filters,
    ReleaseRules rules, ILogger logger) : ImmediateProcessor(RequestCode.HeartBeat)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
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
