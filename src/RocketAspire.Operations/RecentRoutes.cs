using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Client;

namespace RocketAspire.Operations;

/// <summary>Keeps routes and unreachable brokers for a short time, so that many messages share one request and one timeout.</summary>
internal sealed class RecentRoutes(OperationContext call)
{
    private static readonly TimeSpan RouteAge = TimeSpan.FromSeconds(1);

    /// <summary>As long as clients keep a route.</summary>
    private static readonly TimeSpan AwayTime = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, (TopicRouteData Route, long ReadAt)> _routes = [];
    private readonly ConcurrentDictionary<string, long> _awaySince = [];

    public async Task<TopicRouteData> OfAsync(string topic)
    {
        if (_routes.TryGetValue(topic, out var known) && Stopwatch.GetElapsedTime(known.ReadAt) < RouteAge) return known.Route;
        var route = await Lookup.TopicAsync(call, topic).ConfigureAwait(false);
        _routes[topic] = (route, Stopwatch.GetTimestamp());
        return route;
    }

    public void NoteAway(string address) => _awaySince[address] = Stopwatch.GetTimestamp();

    public bool IsAway(string address) => _awaySince.TryGetValue(address, out var since) && Stopwatch.GetElapsedTime(since) < AwayTime;
}
