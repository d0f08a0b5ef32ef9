using RocketAspire.Protocol.Bodies;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>
/// Consumers that are connected to a proxy and not to this broker. Admin tools see them and can ask them; queues are shared out without
/// them, since they pop.
/// </summary>
internal sealed class ProxiedConsumerTable(TimeProvider time)
{
    private readonly Lock _gate = new();

    // Each proxy's last report, by group. Guarded by _gate.
    private readonly Dictionary<RemotingConnection, (ILookup<string, ProxiedConsumer> Consumers, long SeenAt)> _proxies = [];

    /// <summary>Replaces the proxy's previous report.</summary>
    public void Register(RemotingConnection proxy, IReadOnlyList<ProxiedConsumer> consumers)
    {
        var byGroup = consumers.ToLookup(static consumer => consumer.Consumer.GroupName, StringComparer.Ordinal);
        lock (_gate) _proxies[proxy] = (byGroup, time.GetTimestamp());
    }

    /// <summary>One entry a client, though several proxies may know it.</summary>
    public List<ProxiedConsumer> Of(string group)
    {
        lock (_gate)
            return [.. _proxies.Values.SelectMany(told => told.Consumers[group]).DistinctBy(static consumer => consumer.Client.ClientId)];
    }

    /// <summary>All of them, each once a group.</summary>
    public List<ProxiedConsumer> All()
    {
        lock (_gate)
        {
            return [.. _proxies.Values.SelectMany(static told => told.Consumers.SelectMany(static group => group))
                .DistinctBy(static consumer => (consumer.Consumer.GroupName, consumer.Client.ClientId))];
        }
    }

    /// <summary>The connection of the proxy that has the client; null when none has.</summary>
    public RemotingConnection? FindProxy(string group, string clientId)
    {
        lock (_gate)
        {
            foreach (var (proxy, told) in _proxies)
                if (told.Consumers[group].Any(consumer => consumer.Client.ClientId == clientId)) return proxy;
            return null;
        }
    }

    public void RemoveConnection(RemotingConnection proxy)
    {
        lock (_gate) _proxies.Remove(proxy);
    }

    /// <summary>Removes reports that are older than the given time.</summary>
    public void RemoveSilent(TimeSpan longerThan)
    {
        lock (_gate)
        {
            foreach (var (proxy, told) in _proxies)
            {
                if (time.GetElapsedTime(told.SeenAt) > longerThan) _proxies.Remove(proxy);
            }
        }
    }
}
