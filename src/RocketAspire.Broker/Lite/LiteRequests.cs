using RocketAspire.Broker.Requests;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>The requests about lite topics, other than pops.</summary>
internal sealed class LiteRequests(LiteService lite, LiteReports reports)
{
    /// <summary>LITE_SUBSCRIPTION_CTL (200071): clients, or a proxy for them, tell to which lite topics they subscribe.</summary>
    public RemotingCommand Subscribe(RemotingConnection connection, RemotingCommand request)
    {
        if (request.Read(LiteSubscriptionsBody.Decode, out var body, ResponseCode.InvalidParameter) is { } unreadable) return unreadable;
        foreach (var change in body.Changes)
            if (lite.Subscribe(change, connection) is { } refusal) return request.CreateResponse(refusal.Code, refusal.Remark);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>TRIGGER_LITE_DISPATCH (200079): waiting clients of a group look for messages again.</summary>
    public RemotingCommand TriggerDispatch(RemotingCommand request, TriggerLiteDispatchRequestHeader header)
    {
        foreach (var client in lite.Subscriptions.All.Where(client => client.Group == header.Group))
        {
            if (string.IsNullOrEmpty(header.ClientId) || client.ClientId == header.ClientId)
                lite.Held.Notify(client.ClientId, client.Group, -1);
        }

        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>GET_PARENT_TOPIC_INFO (200075): a topic with lite topics, and the groups that read them.</summary>
    public RemotingCommand GetParent(RemotingCommand request, TopicRequestHeader header) =>
        Answer(request, reports.OfParent(header.Topic), $"the topic {header.Topic} has no lite topics");

    /// <summary>GET_LITE_TOPIC_INFO (200076): who subscribes to a lite topic, and what it holds.</summary>
    public RemotingCommand GetLiteTopic(RemotingCommand request, GetLiteTopicInfoRequestHeader header) =>
        Answer(request, reports.OfLiteTopic(header.ParentTopic, header.LiteTopic),
            $"there is no lite topic {header.LiteTopic} in {header.ParentTopic}");

    /// <summary>GET_LITE_CLIENT_INFO (200077): to which lite topics a client subscribes.</summary>
    public RemotingCommand GetClient(RemotingCommand request, GetLiteClientInfoRequestHeader header) =>
        request.CreateResponse(ResponseCode.Success, body: reports.OfClient(header));

    /// <summary>GET_LITE_GROUP_INFO (200078): how far a group is behind in its lite topics.</summary>
    public RemotingCommand GetGroup(RemotingCommand request, GetLiteGroupInfoRequestHeader header) =>
        Answer(request, reports.OfGroup(header.Group, header.LiteTopic, header.TopK),
            $"the group {header.Group} reads no lite topics");

    private static RemotingCommand Answer(RemotingCommand request, byte[]? report, string whyNone) => report is null
        ? request.CreateResponse(ResponseCode.QueryNotFound, whyNone)
        : request.CreateResponse(ResponseCode.Success, body: report);
}
