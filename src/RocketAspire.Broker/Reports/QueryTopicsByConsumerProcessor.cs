using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Reports;

/// <summary>QUERY_TOPICS_BY_CONSUMER (343) of 5.x: the topics in which a group has progress.</summary>
internal sealed class QueryTopicsByConsumerProcessor(LiteGroups groups, BrokerAddress address)
    : ImmediateProcessor<GroupRequestHeader>(RequestCode.QueryTopicsByConsumer)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, GroupRequestHeader header) =>
        request.CreateResponse(ResponseCode.Success, body: new TopicList(groups.TopicsOf(header.Group), address.Text).Encode());
}
