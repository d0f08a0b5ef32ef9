using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Requests;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Topics;

/// <summary>
/// DELETE_TOPIC_IN_BROKER_LIST (5002): deletes several topics as <see cref="DeleteTopicInBrokerProcessor"/> deletes one. The first that
/// can't be deleted ends the request.
/// </summary>
internal sealed class DeleteTopicInBrokerListProcessor(TopicChanges admin, ILogger logger) : IRequestProcessor
{
    public int Code => RequestCode.DeleteTopicInBrokerList;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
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
}
