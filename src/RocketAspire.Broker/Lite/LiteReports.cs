using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Lite;

/// <summary>What admin tools ask about lite topics. Each answer is the body of its request; null: there is no such thing.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/develop/broker/src/main/java/org/apache/rocketmq/broker/processor/LiteManagerProcessor.java
/// </remarks>
internal sealed class LiteReports(LiteService lite, ReplicatedTables tables)
{
    private sealed record Lag(string LiteTopic, long Messages, long OldestAt);

    private sealed record Extent(long First, long End, long LastStoredAt);

    public byte[] OfBroker()
    {
        var parents = tables.Topics.Names.Select(lite.Follow).OfType<LiteParent>().ToList();
        var json = FastJsonWriter.StartBody();
        json.Property("cqTableSize", 0);
        json.Property("currentLmqNum", parents.Sum(static parent => parent.Queues.Count));
        json.Property("eventMapSize", lite.Held.Count);
        json.StartObject("groupMeta");
        foreach (var parent in parents) json.Property(parent.Topic, GroupsOf(parent.Topic));
        json.EndObject();
        json.Property("liteSubscriptionCount", lite.Subscriptions.Count);
        json.Property("maxLmqNum", lite.Options.MaxLmqConsumeQueueNum);
        json.Property("offsetTableSize", tables.ConsumerOffsets.Keys.Count());
        json.Property("orderInfoCount", 0);
        json.Property("storeType", "default");
        json.StartObject("topicMeta");
        foreach (var parent in parents) json.Property(parent.Topic, parent.Queues.Count);
        json.EndObject();
        return json.EndBody();
    }

    public byte[]? OfParent(string topic)
    {
        if (lite.Follow(topic) is not { } parent) return null;
        var json = FastJsonWriter.StartBody();
        json.Property("groups", GroupsOf(topic));
        json.Property("liteTopicCount", parent.Queues.Count);
        json.Property("lmqNum", parent.Queues.Count);
        json.Property("topic", topic);
        json.Property("ttl", tables.Topics.Find(topic)?.Attributes?.GetValueOrDefault(TopicAttributes.LiteExpiration) is { } minutes
            ? long.Parse(minutes, System.Globalization.CultureInfo.InvariantCulture)
            : -1);
        return json.EndBody();
    }

    public byte[]? OfLiteTopic(string topic, string liteTopic)
    {
        if (lite.Follow(topic) is not { } parent) return null;
        var clients = lite.Subscriptions.Of(topic, liteTopic).ToList();
        var queue = ExtentOf(parent, liteTopic);
        if (queue is null && clients.Count == 0) return null;
        var json = FastJsonWriter.StartBody();
        json.Property("liteTopic", liteTopic);
        json.Property("parentTopic", topic);
        json.Property("shardingToBroker", queue is not null);
        json.StartArray("subscriber");
        foreach (var client in clients)
        {
            json.StartObject();
            json.Property("clientId", client.ClientId);
            json.Property("group", client.Group);
            json.EndObject();
        }

        json.EndArray();
        json.StartObject("topicOffset");
        json.Property("lastUpdateTimestamp", queue?.LastStoredAt ?? 0);
        json.Property("maxOffset", queue?.End ?? 0);
        json.Property("minOffset", queue?.First ?? 0);
        json.EndObject();
        return json.EndBody();
    }

    public byte[] OfClient(GetLiteClientInfoRequestHeader asked)
    {
        var client = lite.Subscriptions.Find(asked.ClientId);
        var names = client is { TakesAll: true } && lite.Follow(client.Topic) is { } parent
            ? NamesIn(parent)
            : client?.LiteTopics.ToList();
        var json = FastJsonWriter.StartBody();
        json.Property("clientId", asked.ClientId);
        json.Property("group", client?.Group ?? asked.Group);
        json.Property("lastAccessTime", client?.SeenAt ?? 0);
        json.Property("lastConsumeTime", client?.SeenAt ?? 0);
        // Apache's count for a client without a subscription.
        json.Property("liteTopicCount", names?.Count ?? -1);
        json.Property("liteTopicSet", (names ?? []).Order(StringComparer.Ordinal).Take(asked.MaxCount));
        json.Property("parentTopic", client?.Topic ?? asked.ParentTopic);
        return json.EndBody();
    }

    /// <param name="liteTopic">Null or empty: all.</param>
    /// <param name="most">How many lite topics the answer names.</param>
    public byte[]? OfGroup(string group, string? liteTopic, int most)
    {
        if (GroupAttributes.LiteTopicOf(tables.Groups.Peek(group)) is not { } topic || lite.Follow(topic) is not { } parent) return null;
        var names = string.IsNullOrEmpty(liteTopic) ? NamesIn(parent) : [liteTopic];
        var lags = names.Select(name => LagOf(parent, name, group)).OfType<Lag>().ToList();
        var json = FastJsonWriter.StartBody();
        json.Property("earliestUnconsumedTimestamp", lags.Count == 0 ? -1 : lags.Min(static lag => lag.OldestAt));
        json.Property("group", group);
        Write(json, "lagCountTopK", lags.OrderByDescending(static lag => lag.Messages).Take(most));
        Write(json, "lagTimestampTopK", lags.OrderBy(static lag => lag.OldestAt).Take(most));
        json.Property("liteTopic", liteTopic);
        if (names is [var only] && ExtentOf(parent, only) is { } queue)
        {
            json.StartObject("liteTopicOffsetWrapper");
            json.Property("brokerOffset", queue.End);
            json.Property("consumerOffset", tables.ConsumerOffsets.Query(group, LiteTopics.Queue(topic, only), 0));
            json.Property("lastTimestamp", queue.LastStoredAt);
            json.EndObject();
        }

        json.Property("parentTopic", topic);
        json.Property("totalLagCount", lags.Sum(static lag => lag.Messages));
        return json.EndBody();
    }

    private static void Write(FastJsonWriter json, string name, IEnumerable<Lag> lags)
    {
        json.StartArray(name);
        foreach (var lag in lags)
        {
            json.StartObject();
            json.Property("earliestUnconsumedTimestamp", lag.OldestAt);
            json.Property("lagCount", lag.Messages);
            json.Property("liteTopic", lag.LiteTopic);
            json.EndObject();
        }

        json.EndArray();
    }

    private static List<string> NamesIn(LiteParent parent)
    {
        lock (parent.Gate) return [.. parent.Queues.Keys];
    }

    private static Extent? ExtentOf(LiteParent parent, string liteTopic)
    {
        lock (parent.Gate)
            return parent.Queues.TryGetValue(liteTopic, out var queue) ? new(queue.First, queue.End, queue.LastStoredAt) : null;
    }

    private Lag? LagOf(LiteParent parent, string liteTopic, string group)
    {
        lock (parent.Gate)
        {
            if (parent.Queues.GetValueOrDefault(liteTopic) is not { } queue) return null;
            var next = queue.IndexOf(tables.ConsumerOffsets.Query(group, LiteTopics.Queue(parent.Topic, liteTopic), 0));
            return next == queue.Count ? null : new(liteTopic, queue.Count - next, queue.StoredAt(next));
        }
    }

    private IEnumerable<string> GroupsOf(string topic) =>
        tables.Groups.Names.Where(group => GroupAttributes.LiteTopicOf(tables.Groups.Peek(group)) == topic).Order(StringComparer.Ordinal);
}
