using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Store;

namespace RocketAspire.Broker.Reports;

internal sealed class ConsumeStatsReader(
    TopicConfigTable topics,
    ReportedOffsets offsets,
    ConsumerGroupTable consumers,
    LiteGroups liteGroups,
    BrokerStats stats,
    MessageStore store,
    BrokerAddress address
)
{
    /// <summary>Null when there is no such topic, or the connected group has left it.</summary>
    /// <param name="isOrder">Only a topic that is consumed in order counts.</param>
    /// <param name="isSubscribed">Only a topic that the connected group subscribes to counts.</param>
    public ConsumeStats? Read(string group, string name, bool isOrder, bool isSubscribed = true)
    {
        if (!isOrder && liteGroups.ProgressIn(group, name) is { } progress)
            return new([new(new(name, address.BrokerName, 0), progress)], 0);
        if (topics.Find(name) is not { } topic || (isOrder && !topic.Order)) return null;
        if (isSubscribed && consumers.HasLeft(group, name)) return null;
        var queues = new List<KeyValuePair<MessageQueue, ConsumeOffset>>();
        var lite = liteGroups.Backlog(group, name);
        for (var queueId = 0; queueId < topic.ReadQueueNums; queueId++)
            queues.Add(lite is null ? Describe(group, name, queueId) : Describe(name, queueId, lite.GetValueOrDefault(queueId)));
        return new(queues, stats.GroupGetTps(group, name));
    }

    /// <summary>Tools subtract the two offsets, so the group's offset is set to the end minus its backlog.</summary>
    private KeyValuePair<MessageQueue, ConsumeOffset> Describe(string topic, int queueId, LiteBacklog backlog)
    {
        var end = Math.Max(0, store.QueueBounds(topic, queueId).Max);
        var at = backlog.Left > 0 ? backlog.OldestAt : end > 0 ? store.StoreTimeAt(topic, queueId, end - 1) : 0;
        return new(new(topic, address.BrokerName, queueId), new(end, Math.Max(0, end - backlog.Left), Math.Max(0, at)));
    }

    private KeyValuePair<MessageQueue, ConsumeOffset> Describe(string group, string topic, int queueId)
    {
        var consumed = Math.Max(0, offsets.Query(group, topic, queueId));
        var consumedAt = consumed > 0 ? store.StoreTimeAt(topic, queueId, consumed - 1) : 0;
        var end = Math.Max(0, store.QueueBounds(topic, queueId).Max);
        var inFlight = Math.Max(0, Math.Min(offsets.Pulled(group, topic, queueId), end) - consumed);
        return new(new(topic, address.BrokerName, queueId), new(end, consumed, Math.Max(0, consumedAt)) { InFlight = inFlight });
    }
}
