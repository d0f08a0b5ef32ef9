using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Topics;

/// <summary>GET_ALL_TOPIC_CONFIG (21): the whole topic table; slaves copy it.</summary>
internal sealed class GetAllTopicConfigProcessor(TopicConfigTable topics) : ImmediateProcessor(RequestCode.GetAllTopicConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: topics.ToJson());
}
