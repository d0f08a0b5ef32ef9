using System.Collections.Concurrent;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client.Callbacks;

/// <summary>The producers and consumers of one client, at most one of each per group.</summary>
internal sealed class ClientGroups
{
    private readonly ConcurrentDictionary<string, TransactionResolver> _producers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SessionMember> _consumers = new(StringComparer.Ordinal);

    public bool HasConsumers => !_consumers.IsEmpty;

    public bool IsEmpty => _consumers.IsEmpty && _producers.IsEmpty;

    public TransactionResolver? Producer(string group) => _producers.GetValueOrDefault(group);

    public SessionMember? Consumer(string group) => _consumers.GetValueOrDefault(group);

    public void Add(TransactionResolver producer)
    {
        if (!_producers.TryAdd(producer.Group, producer)) throw Duplicate("producer", producer.Group);
    }

    public void Add(SessionMember consumer)
    {
        if (!_consumers.TryAdd(consumer.Group, consumer)) throw Duplicate("consumer", consumer.Group);
    }

    public void Remove(TransactionResolver producer) => _producers.TryRemove(new(producer.Group, producer));

    public void Remove(SessionMember consumer) => _consumers.TryRemove(new(consumer.Group, consumer));

    public HeartbeatData Describe(string clientId) => new()
    {
        ClientId = clientId,
        Producers = [.. _producers.Keys],
        Consumers = [.. _consumers.Values.Select(static consumer => consumer.Describe())],
    };

    /// <summary>Describes one consumer. Brokers and proxies keep the registrations of the groups that a heartbeat omits.</summary>
    public HeartbeatData Describe(string clientId, string consumerGroup) => new()
    {
        ClientId = clientId,
        Producers = [],
        Consumers = Consumer(consumerGroup) is { } consumer ? [consumer.Describe()] : [],
    };

    private static InvalidOperationException Duplicate(string what, string group) =>
        new(
            $"this client already has a {what} of group {group}: brokers identify the members of a group by their client, so use a "
                + $"separate client for each"
        );
}
