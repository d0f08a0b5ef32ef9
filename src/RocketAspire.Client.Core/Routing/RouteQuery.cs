using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Routing;

/// <summary>
/// Queries a topic's route. A name server that has just started, or that some brokers can't reach, has an incomplete route. When a route
/// contains less than the previous one, the other name servers are queried too and the routes are merged.
/// </summary>
internal sealed class RouteQuery(RocketMQConnection connection)
{
    // A silent name server must not delay the responses of the others.
    private static readonly TimeSpan StragglerTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the route, or null when no name server has one.</summary>
    /// <param name="topic">The topic, including its namespace.</param>
    /// <param name="known">The previous route; null: none.</param>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answered.</exception>
    public async Task<TopicRouteData?> AskAsync(string topic, TopicRouteData? known)
    {
        var (address, answer) = await connection.AskAnyNameServerAsync(() => RouteCache.RouteRequest(topic), CancellationToken.None)
            .ConfigureAwait(false);
        var route = Read(answer, address);
        if (connection.NameServers.Count == 1 || (known is not null && route is not null && !HasLess(route, known))) return route;
        var others = connection.NameServers.Where(other => other != address).Select(other => AskOneAsync(other, topic)).ToList();
        var all = Task.WhenAll(others);
        if (!all.IsCompleted) await Task.WhenAny(all, Task.Delay(StragglerTimeout, connection.Options.Time)).ConfigureAwait(false);
        var whole = others.Where(static other => other.IsCompletedSuccessfully)
            .Aggregate(route, static (sum, other) => Join(sum, other.Result));
        if (!ReferenceEquals(whole, route)) connection.PassOver(address);
        return whole;
    }

    private static bool HasLess(TopicRouteData route, TopicRouteData known) => known.QueueDatas.Any(data =>
        route.QueueDatas.All(present => present.BrokerName != data.BrokerName)
            || (known.HasMaster(data.BrokerName) && !route.HasMaster(data.BrokerName)));

    /// <summary>
    /// Adds the broker groups and masters that only the other route contains. Returns the same object when there are none.
    /// </summary>
    private static TopicRouteData? Join(TopicRouteData? route, TopicRouteData? other)
    {
        if (route is null || other is null) return route ?? other;
        if (!HasLess(route, other)) return route;
        var more = other.QueueDatas.Where(data => route.QueueDatas.All(present => present.BrokerName != data.BrokerName));
        var better = other.BrokerDatas.Where(broker => route.BrokerDatas.All(present => present.BrokerName != broker.BrokerName)
            || (broker.MasterAddress is not null && !route.HasMaster(broker.BrokerName))).ToList();
        return route with
        {
            QueueDatas = [.. route.QueueDatas, .. more],
            BrokerDatas = [.. route.BrokerDatas.Where(broker => better.TrueForAll(one => one.BrokerName != broker.BrokerName)), .. better],
        };
    }

    private async Task<TopicRouteData?> AskOneAsync(string address, string topic)
    {
        try
        {
            var answer = await connection.AskAsync(address, RouteCache.RouteRequest(topic), CancellationToken.None).ConfigureAwait(false);
            return Read(answer, address);
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
        {
            // The other name servers decide.
            return null;
        }
    }

    /// <summary>A proxy behind a tunnel or a mapped port doesn't know the address at which this client has reached it.</summary>
    private static TopicRouteData? Read(RemotingCommand answer, string address)
    {
        var route = RouteCache.ReadRoute(answer, address);
        if (route is null || !answer.ExtFields.GetBoolean(ProxyDetector.SameAddressField, false)) return route;
        return route with
        {
            BrokerDatas =
            [
                .. route.BrokerDatas.Select(broker =>
                    broker with { BrokerAddrs = new(broker.BrokerAddrs.ToDictionary(static node => node.Key, _ => address)) }),
            ],
        };
    }
}
