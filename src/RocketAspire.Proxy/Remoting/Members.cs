using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting;

/// <summary>
/// The producers and consumers that send heartbeats to the remoting port. Brokers don't see them, and the port doesn't notify a group when
/// its members change.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ClientManagerActivity.java
/// </remarks>
internal sealed class Members(ProxyOptions options)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Group> _producers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Group> _consumers = new(StringComparer.Ordinal);
    private int _turn;

    public void Register(RemotingConnection connection, ClientConnection client, HeartbeatData heartbeat)
    {
        var member = new Member(client, options.Time.GetTimestamp());
        lock (_gate)
        {
            // The connection may have closed while the account was checked, and then no event would remove the member.
            if (!connection.IsOpen) return;
            foreach (var name in heartbeat.Producers) GetOrAdd(_producers, name).Members[connection] = member;
            foreach (var consumer in heartbeat.Consumers)
            {
                var group = GetOrAdd(_consumers, consumer.GroupName);
                group.Members[connection] = member;
                group.Update(consumer);
            }
        }
    }

    public void Unregister(RemotingConnection connection, string? producerGroup, string? consumerGroup)
    {
        lock (_gate)
        {
            if (producerGroup is not null) Remove(_producers, producerGroup, connection);
            if (consumerGroup is not null) Remove(_consumers, consumerGroup, connection);
        }
    }

    public void Remove(RemotingConnection connection)
    {
        lock (_gate)
        {
            foreach (var name in _producers.Keys) Remove(_producers, name, connection);
            foreach (var name in _consumers.Keys) Remove(_consumers, name, connection);
        }
    }

    /// <summary>Closes each connection whose heartbeats have stopped naming one of its groups.</summary>
    public void CloseExpired()
    {
        List<RemotingConnection> expired;
        lock (_gate)
        {
            expired =
            [
                .. _producers.Values.Concat(_consumers.Values)
                    .SelectMany(static group => group.Members)
                    .Where(member => options.Time.GetElapsedTime(member.Value.SeenAt) > options.ClientTimeout)
                    .Select(static member => member.Key),
            ];
        }
        foreach (var connection in expired) connection.Close();
    }

    public ConsumerConnections? FindConsumers(string name)
    {
        lock (_gate)
        {
            return _consumers.GetValueOrDefault(name) is { } group
                ? new()
                {
                    Connections = [.. group.Members.Values.Select(static member => member.Client)],
                    Subscriptions = group.Consumer.Subscriptions,
                    ConsumeType = group.Consumer.ConsumeType,
                    MessageModel = group.Consumer.MessageModel,
                    ConsumeFromWhere = group.Consumer.ConsumeFromWhere,
                }
                : null;
        }
    }

    public IReadOnlyList<SubscriptionData>? FindSubscriptions(string name)
    {
        lock (_gate) return _consumers.GetValueOrDefault(name)?.Consumer.Subscriptions;
    }

    public bool HasProducer(string name)
    {
        lock (_gate) return _producers.ContainsKey(name);
    }

    /// <summary>The members of a producer group take turns; null when it has none.</summary>
    public RemotingConnection? PickProducer(string name)
    {
        lock (_gate)
        {
            return _producers.GetValueOrDefault(name)?.Members is { } members
                ? members.Keys.ElementAt((int)((uint)_turn++ % (uint)members.Count))
                : null;
        }
    }

    private static Group GetOrAdd(Dictionary<string, Group> groups, string name) =>
        groups.TryGetValue(name, out var group) ? group : groups[name] = new Group();

    private static void Remove(Dictionary<string, Group> groups, string name, RemotingConnection connection)
    {
        if (groups.TryGetValue(name, out var group) && group.Members.Remove(connection) && group.Members.Count == 0) groups.Remove(name);
    }

    private sealed record Member(ClientConnection Client, long SeenAt);

    private sealed class Group
    {
        public Dictionary<RemotingConnection, Member> Members { get; } = [];

        public ConsumerData Consumer { get; private set; } = new();

        /// <summary>The latest heartbeat decides the topics. For each topic, the subscription with the highest version stays.</summary>
        public void Update(ConsumerData latest)
        {
            var known = Consumer.Subscriptions.ToLookup(static subscription => subscription.Topic, StringComparer.Ordinal);
            var newest = latest.Subscriptions.Select(sent => known[sent.Topic].Append(sent).MaxBy(static one => one.SubVersion)!);
            Consumer = latest with { Subscriptions = [.. newest] };
        }
    }
}
