using RocketAspire.Client.Common;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Routing;

/// <summary>
/// Queries a topic's route. A name server that has just started, or that some brokers can't reach, has an incomplete route. When a route
/// contains less than the previous one, the other name servers are queried too and the routes are merged.
/// </summary>
internal sealed class RouteQuery(RocketMQConnection connection)
{
    /// <summary>Returns the route, or null when no name server has one.</summary>
    /// <param name="topic">The topic, including its namespace.</param>
    /// <param name="known">The previous route; null: none.</param>
    public async Task<TopicRouteData?> AskAsync(string topic, TopicRouteData? known)
    {
        var (address, answer) = await connection.AskAnyNameServerAsync(() => RouteCache.RouteRequest(topic), CancellationToken.None)
            .ConfigureAwait(false);
        var route = Read(answer, address);
        if (connection.NameServers.Count == 1 || (known is not null && route is not null && !route.HasLess(known))) return route;
        var others = await connection.NameServerPoll.AskOthersAsync(address, () => RouteCache.RouteRequest(topic), Read)
            .ConfigureAwait(false);
        var whole = others.Aggregate(route, static (sum, other) => sum.Join(other.Value));
        if (!ReferenceEquals(whole, route)) connection.PassOver(address);
        return whole;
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
