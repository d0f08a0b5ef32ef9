using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Reports;

/// <summary>QUERY_TOPIC_CONSUME_BY_WHO (300): the groups that are connected with a topic or have progress in it.</summary>
internal sealed class QueryTopicConsumeByWhoProcessor(ConsumerGroupTable consumers, ConsumerOffsetTable offsets, LiteGroups liteGroups)
    : ImmediateProcessor<TopicRequestHeader>(RequestCode.QueryTopicConsumeByWho)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicRequestHeader header) =>
        request.CreateResponse(ResponseCode.Success, body: new GroupList(Groups(header.Topic)).Encode());

    private SortedSet<string> Groups(string topic) =>
        new([.. consumers.GroupsOf(topic), .. offsets.GroupsOf(topic), .. liteGroups.GroupsOf(topic)], StringComparer.Ordinal);
}
