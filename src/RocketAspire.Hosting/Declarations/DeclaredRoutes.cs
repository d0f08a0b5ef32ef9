using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Declarations;

/// <summary>
/// The last known routes of the declared topics. Name servers have no request for all routes, so each pass renews the oldest few.
/// </summary>
internal sealed class DeclaredRoutes
{
    private readonly Dictionary<(string Topic, string? NameServer), (TopicRouteData? Route, long Pass)> _routes = [];
    private IReadOnlyList<string?> _nameServers = [];
    private long _pass;

    /// <param name="nameServers">Null stands for the answer of all together.</param>
    /// <param name="renewed">How many routes this pass reads again.</param>
    public void BeginPass(IReadOnlyList<string?> nameServers, int renewed)
    {
        if (!nameServers.SequenceEqual(_nameServers)) Clear();
        _nameServers = nameServers;
        _pass++;
        foreach (var (key, _) in _routes.OrderBy(static one => one.Value.Pass).Take(renewed).ToList()) _routes.Remove(key);
    }

    public void Clear() => _routes.Clear();

    public void Forget(string topic)
    {
        foreach (var nameServer in _nameServers) _routes.Remove((topic, nameServer));
    }

    public async Task ReadAsync(OperationContext call, IEnumerable<string> topics)
    {
        var unknown = topics.SelectMany(topic => _nameServers.Select(nameServer => (Topic: topic, NameServer: nameServer)))
            .Where(key => !_routes.ContainsKey(key)).ToList();
        var routes = await call.AskEachAsync(unknown, async key =>
        {
            var asking = key.NameServer is null
                ? call.Admin.GetRouteAsync(key.Topic, call.Token)
                : call.Admin.GetRouteAsync(key.NameServer, key.Topic, call.Token);
            return await asking.ConfigureAwait(false);
        }).ConfigureAwait(false);
        foreach (var (key, route) in unknown.Zip(routes)) _routes[key] = (route, _pass);
    }

    /// <summary>The topic's write queues on a broker group, at each name server; null where it has no route there.</summary>
    public IEnumerable<int?> WriteQueues(string topic, string group) => _nameServers.Select(nameServer =>
        _routes.GetValueOrDefault((topic, nameServer)).Route?.QueueDatas.FirstOrDefault(one => one.BrokerName == group)?.WriteQueueNums);

    public bool Show(TopicConfig topic, string group) => WriteQueues(topic.TopicName, group).All(count => count == topic.WriteQueueNums);
}
