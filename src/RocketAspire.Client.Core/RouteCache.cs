using System.Collections.Concurrent;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>Caches the routes of topics. It refreshes old routes, and keeps using them while no name server answers.</summary>
internal sealed class RouteCache(RocketMQConnection connection)
{
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly RouteQuery _query = new(connection);

    /// <summary>Raised after each query; the route is null when no name server has one.</summary>
    internal event Action<string, TopicRouteData?>? Answered;

    /// <summary>Raised when no name server answers, and the cache returns an old route.</summary>
    internal event Action<Exception>? Unanswered;

    internal int Count => _entries.Count;

    /// <summary>Returns the route, or null when no name server has one.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the cache has no route.</exception>
    public async ValueTask<TopicRouteData?> GetAsync(string topic, CancellationToken cancellationToken)
    {
        var entry = _entries.GetOrAdd(topic, static _ => new Entry());
        if (entry.Route is { } known && !IsOld(entry)) return known;
        return await RefreshAsync(topic, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Queries the route now. Concurrent callers share one query.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers, and the cache has no route.</exception>
    public async ValueTask<TopicRouteData?> RefreshAsync(string topic, CancellationToken cancellationToken)
    {
        var entry = _entries.GetOrAdd(topic, static _ => new Entry());
        Task<TopicRouteData?> asking;
        lock (entry)
        {
            // The query continues when one of its callers cancels, because others wait for it.
            if (entry.Asking is not { IsCompleted: false }) entry.Asking = Failures.Observed(AskAsync(topic, entry.Route));
            asking = entry.Asking;
        }

        TopicRouteData? route;
        try
        {
            route = await asking.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQNameServersUnavailableException e) when (entry.Route is not null)
        {
            Unanswered?.Invoke(e);
            return entry.Route;
        }

        lock (entry)
        {
            entry.Route = route;
            entry.AskedAt = connection.Options.Time.GetTimestamp();
        }

        // Unknown topics are queried on each call, and invented names must not fill the cache.
        if (route is null) _entries.TryRemove(new(topic, entry));
        return route;
    }

    /// <summary>Stores a route that the name servers will return soon.</summary>
    internal void Learn(string topic, TopicRouteData route)
    {
        _entries[topic] = new Entry { Route = route, AskedAt = connection.Options.Time.GetTimestamp() };
        Answered?.Invoke(topic, route);
    }

    private bool IsOld(Entry entry) => connection.Options.Time.GetElapsedTime(entry.AskedAt) >= connection.Options.RouteMaxAge;

    private async Task<TopicRouteData?> AskAsync(string topic, TopicRouteData? known)
    {
        var route = await _query.AskAsync(topic, known).ConfigureAwait(false);
        Answered?.Invoke(topic, route);
        return route;
    }

    internal static RemotingCommand RouteRequest(string topic) => RemotingCommand.CreateRequest(
        RequestCode.GetRouteinfoByTopic, new() { { "topic", topic }, { "acceptStandardJsonOnly", true } });

    internal static TopicRouteData? ReadRoute(RemotingCommand answer, string address) => answer.Code switch
    {
        ResponseCode.Success => ResponseBody.Read(address, RequestCode.GetRouteinfoByTopic, answer, TopicRouteData.Decode),
        ResponseCode.TopicNotExist => null,
        _ => throw new RocketMQResponseException(address, RequestCode.GetRouteinfoByTopic, answer.Code, answer.Remark),
    };

    private sealed class Entry
    {
        public TopicRouteData? Route { get; set; }

        public long AskedAt { get; set; }

        public Task<TopicRouteData?>? Asking { get; set; }
    }
}
