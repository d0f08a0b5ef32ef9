using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Reports;

/// <summary>Which groups consume which topics, and how far they are.</summary>
internal sealed class ProgressRequests(
    ConsumeStatsReader reader,
    ReplicatedTables tables,
    ConsumerGroupTable consumers,
    LiteGroups liteGroups,
    MessageStore store,
    BrokerAddress address,
    TimeProvider time)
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

    /// <summary>QUERY_CONSUME_TIME_SPAN (303): from when to when a topic's queues hold messages, and how late a group is.</summary>
    public RemotingCommand GetTimeSpans(RemotingCommand request, TopicGroupRequestHeader header)
    {
        if (tables.Topics.Find(header.Topic) is not { } topic)
            return request.CreateResponse(ResponseCode.TopicNotExist, $"topic[{header.Topic}] not exist");
        var spans = new List<QueueTimeSpan>();
        var lite = liteGroups.Backlog(header.Group, header.Topic);
        for (var queueId = 0; queueId < topic.WriteQueueNums; queueId++)
            spans.Add(lite is null ? Describe(header, queueId) : Describe(header.Topic, queueId, lite.GetValueOrDefault(queueId)));
        return request.CreateResponse(ResponseCode.Success, body: new ConsumeTimeSpans(spans).Encode());
    }

    private SortedSet<string> Groups(string topic) =>
        new([.. consumers.GroupsOf(topic), .. tables.ConsumerOffsets.GroupsOf(topic), .. liteGroups.GroupsOf(topic)],
            StringComparer.Ordinal);

    private QueueTimeSpan Describe(string topic, int queueId, LiteBacklog backlog)
    {
        var latest = store.StoreTimeAt(topic, queueId, store.QueueBounds(topic, queueId).Max - 1);
        var at = backlog.Left > 0 ? backlog.OldestAt : latest;
        var delayMs = backlog.Left > 0 ? time.GetUtcNow().ToUnixTimeMilliseconds() - at : 0;
        return new(new(topic, address.BrokerName, queueId), store.EarliestStoreTime(topic, queueId), latest, at, delayMs);
    }

    private QueueTimeSpan Describe(TopicGroupRequestHeader header, int queueId)
    {
        var end = store.QueueBounds(header.Topic, queueId).Max;
        var earliest = store.EarliestStoreTime(header.Topic, queueId);
        var consumed = tables.ConsumerOffsets.Query(header.Group, header.Topic, queueId);
        var delayMs = 0L;
        if (consumed < end && store.StoreTimeAt(header.Topic, queueId, Math.Max(0, consumed)) is > 0 and var next)
            delayMs = time.GetUtcNow().ToUnixTimeMilliseconds() - next;

        return new(
            new(header.Topic, address.BrokerName, queueId),
            earliest,
            store.StoreTimeAt(header.Topic, queueId, end - 1),
            consumed > 0 ? store.StoreTimeAt(header.Topic, queueId, consumed - 1) : earliest,
            delayMs);
    }
}
