using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Reports;

/// <summary>Which groups consume which topics, and how far they are.</summary>
internal sealed class ProgressRequests(
    ConsumeStatsReader reader, ReplicatedTables tables, ConsumerGroupTable consumers, LiteGroups liteGroups, BrokerAddress address)
{
    /// <summary>GET_CONSUME_STATS (208): how far a group is in each queue of its topics.</summary>
    public RemotingCommand GetStats(RemotingCommand request, GetConsumeStatsRequestHeader header)
    {
        var queues = new List<KeyValuePair<MessageQueue, ConsumeOffset>>();
        var tps = 0.0;
        var isListed = header.Topics.Count > 0;
        var wanted =
            isListed ? header.Topics
            : string.IsNullOrWhiteSpace(header.Topic) ? liteGroups.TopicsOf(header.ConsumerGroup)
            : [header.Topic];
        foreach (var name in wanted)
        {
            if (reader.Read(header.ConsumerGroup, name, isOrder: false, isSubscribed: !isListed) is not { } stats) continue;
            queues.AddRange(stats.Queues);
            tps += stats.ConsumeTps;
        }

        var body = new ConsumeStats(queues, tps).Encode(StandardJson.IsWanted(request));
        var answer = request.CreateResponse(ResponseCode.Success, body: body);
        // Tells our client that the offsets in this topic only stand for a backlog, and can't be set.
        if (liteGroups.ParentOf(header.ConsumerGroup) is { } parent) answer.ExtFields.Add("liteParent", parent);
        return answer;
    }

    /// <summary>GET_BROKER_CONSUME_STATS (317): all groups with their places in all their topics.</summary>
    public RemotingCommand GetAllStats(RemotingCommand request, GetConsumeStatsInBrokerRequestHeader header)
    {
        var all = new List<KeyValuePair<string, IReadOnlyList<ConsumeStats>>>();
        var behind = 0L;
        foreach (var group in tables.Groups.Names)
        {
            var ofGroup = new List<ConsumeStats>();
            foreach (var topic in liteGroups.TopicsOf(group))
            {
                if (reader.Read(group, topic, header.IsOrder) is not { } stats) continue;
                ofGroup.Add(stats);
                foreach (var (_, offset) in stats.Queues) behind += offset.BrokerOffset - offset.ConsumerOffset;
            }

            all.Add(new(group, ofGroup));
        }

        return request.CreateResponse(
            ResponseCode.Success,
            body: new ConsumeStatsList(address.Text, all, behind).Encode(StandardJson.IsWanted(request))
        );
    }

    /// <summary>QUERY_TOPIC_CONSUME_BY_WHO (300): the groups that are connected with a topic or have progress in it.</summary>
    public RemotingCommand GetGroups(RemotingCommand request, TopicRequestHeader header) =>
        request.CreateResponse(ResponseCode.Success, body: new GroupList(Groups(header.Topic)).Encode());

    /// <summary>QUERY_TOPICS_BY_CONSUMER (343) of 5.x: the topics in which a group has progress.</summary>
    public RemotingCommand GetTopics(RemotingCommand request, GroupRequestHeader header) =>
        request.CreateResponse(ResponseCode.Success, body: new TopicList(liteGroups.TopicsOf(header.Group), address.Text).Encode());

    private SortedSet<string> Groups(string topic) =>
        new([.. consumers.GroupsOf(topic), .. tables.ConsumerOffsets.GroupsOf(topic), .. liteGroups.GroupsOf(topic)],
            StringComparer.Ordinal);
}
