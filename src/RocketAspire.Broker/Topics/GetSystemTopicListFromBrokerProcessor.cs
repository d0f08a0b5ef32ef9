using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Topics;

/// <summary>GET_SYSTEM_TOPIC_LIST_FROM_BROKER (305): the topics that tools leave out of their lists.</summary>
internal sealed class GetSystemTopicListFromBrokerProcessor(TopicConfigTable topics)
    : ImmediateProcessor(RequestCode.GetSystemTopicListFromBroker)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: new TopicList(topics.SystemNames()).Encode());
}
