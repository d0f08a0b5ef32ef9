using System.Globalization;

namespace RocketAspire.Client.Routing;

/// <summary>A topic's queues according to its route, in the order of <see cref="MessageQueue.CompareTo"/>.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/impl/factory/MQClientInstance.java
/// </remarks>
internal sealed class RoutedQueues(TopicRouteData route, MessageQueue[] writable, MessageQueue[] keyed, MessageQueue[] readable)
{
    private int _next = Random.Shared.Next(1 << 20);

    public TopicRouteData Route => route;

    /// <summary>Queues for producers: those of broker groups with a master.</summary>
    public MessageQueue[] Writable { get; } = writable;

    /// <summary>
    /// Queues for sharding keys: the writable ones and those of broker groups that temporarily have no master. The number of queues
    /// determines a key's queue, so a failover must not change it.
    /// </summary>
    public MessageQueue[] Keyed => keyed;

    /// <summary>The broker groups of the writable queues.</summary>
    public string[] Brokers { get; } = [.. writable.Select(static queue => queue.BrokerName).Distinct(StringComparer.Ordinal)];

    public MessageQueue[] Readable => readable;

    /// <summary>Returns an increasing number for round-robin selection; never negative.</summary>
    public int NextIndex() => Interlocked.Increment(ref _next) & int.MaxValue;

    /// <param name="maxPerBroker">Limits the queues per broker for a topic that doesn't exist yet.</param>
    /// <param name="absent">Broker groups that the route omits and that may return.</param>
    public static RoutedQueues Of(string topic, TopicRouteData route, int maxPerBroker = int.MaxValue, AbsentBrokerGroups? absent = null)
    {
        var writable = new List<MessageQueue>();
        var keyed = new List<MessageQueue>();
        var readable = new List<MessageQueue>();
        foreach (var data in route.QueueDatas.Concat(absent?.MissingFromRoute ?? []))
        {
            if ((data.Perm & PermName.Write) == 0) continue;
            for (var i = 0; i < Math.Min(data.WriteQueueNums, maxPerBroker); i++) keyed.Add(new(topic, data.BrokerName, i));
        }

        foreach (var data in route.QueueDatas)
        {
            if ((data.Perm & PermName.Read) == 0) continue;
            for (var i = 0; i < data.ReadQueueNums; i++) readable.Add(new(topic, data.BrokerName, i));
        }

        if (route.OrderTopicConf is { Length: > 0 } conf)
        {
            AddOrdered(topic, conf, writable);
            keyed = writable;
        }
        else
        {
            writable.AddRange(keyed.Where(queue => route.HasMaster(queue.BrokerName)));
        }

        writable.Sort();
        keyed.Sort();
        readable.Sort();
        return new(route, [.. writable], [.. keyed], [.. readable]);
    }

    /// <summary>
    /// Adds the queues of an ordered topic, whose configuration lists them regardless of their brokers' state:
    /// <c>broker-a:8;broker-b:8</c>.
    /// </summary>
    private static void AddOrdered(string topic, string conf, List<MessageQueue> queues)
    {
        foreach (var part in conf.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var colon = part.LastIndexOf(':');
            if (colon <= 0 || !int.TryParse(part.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var count))
                continue;
            for (var i = 0; i < count; i++) queues.Add(new(topic, part[..colon], i));
        }
    }
}
