using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>GET_PARENT_TOPIC_INFO (200075): a topic with lite topics, and the groups that read them.</summary>
internal sealed class GetParentTopicInfoProcessor(LiteReports reports)
    : ImmediateProcessor<TopicRequestHeader>(RequestCode.GetParentTopicInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicRequestHeader header)
    {
        return reports.OfParent(header.Topic) is { } body
            ? request.CreateResponse(ResponseCode.Success, body: body)
            : request.CreateResponse(ResponseCode.QueryNotFound, $"the topic {header.Topic} has no lite topics");
    }
}
