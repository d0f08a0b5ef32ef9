using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Topics;

internal sealed class GetTopicConfigProcessor(TopicConfigTable topics) : ImmediateProcessor<TopicRequestHeader>(RequestCode.GetTopicConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicRequestHeader header)
    {
        return topics.Find(header.Topic) is { } topic
            ? request.CreateResponse(ResponseCode.Success, body: topic.Encode())
            : request.CreateResponse(ResponseCode.TopicNotExist, $"No topic in this broker. topic: {header.Topic}");
    }
}
