using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Topics;

/// <summary>
/// DELETE_TOPIC_IN_BROKER (215): deletes the topic, its queues and all offsets in it. Its messages stay in the log until their files
/// expire.
/// </summary>
internal sealed class DeleteTopicInBrokerProcessor(TopicChanges admin, ILogger logger)
    : HeaderProcessor<TopicRequestHeader>(RequestCode.DeleteTopicInBroker)
{
    protected override async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, TopicRequestHeader header, CancellationToken cancellationToken)
    {
        if (await admin.DeleteAsync(header.Topic, cancellationToken).ConfigureAwait(false) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        Log.TopicDeleted(logger, header.Topic, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
