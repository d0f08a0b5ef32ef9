using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Reports;

/// <summary>QUERY_CONSUME_TIME_SPAN (303): from when to when a topic's queues hold messages, and how late a group is.</summary>
internal sealed class QueryConsumeTimeSpanProcessor(
    TopicConfigTable topics,
    ConsumerOffsetTable offsets,
    LiteGroups liteGroups,
    MessageStore store,
    BrokerAddress address,
    TimeProvider time) : ImmediateProcessor<TopicGroupRequestHeader>(RequestCode.QueryConsumeTimeSpan)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicGroupRequestHeader header)
    {
        if (topics.Find(header.Topic) is not { } topic)
            return request.CreateResponse(ResponseCode.TopicNotExist, $"topic[{header.Topic}] not exist");
        var spans = new List<QueueTimeSpan>();
        var lite = liteGroups.Backlog(header.Group, header.Topic);
        for (var queueId = 0; queueId < topic.WriteQueueNums; queueId++)
            spans.Add(lite is null ? Describe(header, queueId) : Describe(header.Topic, queueId, lite.GetValueOrDefault(queueId)));
        return request.CreateResponse(ResponseCode.Success, body: new ConsumeTimeSpans(spans).Encode());
    }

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
        var consumed = offsets.Query(header.Group, header.Topic, queueId);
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
