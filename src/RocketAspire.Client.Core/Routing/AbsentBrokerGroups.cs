namespace RocketAspire.Client.Routing;

/// <summary>A broker group in the route of a topic.</summary>
/// <param name="Queues">The number of its queues that take sharding keys.</param>
/// <param name="SeenAt">When the route last had the group.</param>
internal sealed record KeyedGroup(string Name, int Queues, DateTimeOffset SeenAt);

/// <summary>
/// Broker groups that have lost their master or disappeared from a topic's route. Sharding keys stay assigned to their queues, and the
/// client queries the route more often until they return.
/// </summary>
internal sealed class AbsentBrokerGroups
{
    /// <summary>
    /// How long a group that no name server reports keeps the sharding keys of its queues. Then the other groups take them over.
    /// </summary>
    public static readonly TimeSpan KeyRetention = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan ShortestDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, (QueueData Queues, long Since, bool IsMissingFromRoute)> _groups = new(StringComparer.Ordinal);

    private AbsentBrokerGroups()
    {
    }

    public static AbsentBrokerGroups None { get; } = new();

    public ICollection<string> Names => _groups.Keys;

    /// <summary>Queues of the groups that the route omits.</summary>
    public IEnumerable<QueueData> MissingFromRoute =>
        _groups.Values.Where(static group => group.IsMissingFromRoute).Select(static group => group.Queues);

    /// <summary>Compares a new route with the previous one and returns the groups that are absent now.</summary>
    public static AbsentBrokerGroups Of(TopicRouteData route, TopicRouteData? lastRoute, AbsentBrokerGroups last, TimeProvider time)
    {
        var now = time.GetTimestamp();
        var result = new AbsentBrokerGroups();
        foreach (var data in route.QueueDatas)
        {
            if (!route.HasMaster(data.BrokerName)) result._groups[data.BrokerName] = (data, last.SinceOf(data.BrokerName) ?? now, false);
        }

        foreach (var data in last.MissingFromRoute.Concat(lastRoute?.QueueDatas ?? []))
        {
            if (route.QueueDatas.Any(present => present.BrokerName == data.BrokerName)) continue;
            var since = last.SinceOf(data.BrokerName) ?? now;
            if (time.GetElapsedTime(since, now) < KeyRetention) result._groups[data.BrokerName] = (data, since, true);
        }

        return result._groups.Count == 0 ? None : result;
    }

    /// <summary>Adds the groups that another process saw in the route.</summary>
    public AbsentBrokerGroups With(IEnumerable<KeyedGroup> seen, TimeProvider time)
    {
        var result = new AbsentBrokerGroups();
        foreach (var (name, group) in _groups) result._groups[name] = group;
        foreach (var group in seen)
        {
            var queues = new QueueData { BrokerName = group.Name, WriteQueueNums = group.Queues, Perm = PermName.Write };
            var away = TimeSpan.FromTicks(Math.Clamp((time.GetUtcNow() - group.SeenAt).Ticks, 0, KeyRetention.Ticks));
            result._groups.TryAdd(group.Name, (queues, time.GetTimestamp() - (long)(away.TotalSeconds * time.TimestampFrequency), true));
        }

        return result;
    }

    public bool HasSameNames(AbsentBrokerGroups other) =>
        _groups.Count == other._groups.Count && _groups.Keys.All(other._groups.ContainsKey);

    /// <summary>Delay before the next route query: 1 s at first, then a thirtieth of the time that a group has been absent.</summary>
    public TimeSpan NextQueryDelay(TimeProvider time, TimeSpan most)
    {
        foreach (var (_, since, _) in _groups.Values) most = RetryDelay(time.GetElapsedTime(since), most);
        return most;
    }

    /// <inheritdoc cref="NextQueryDelay"/>
    public static TimeSpan RetryDelay(TimeSpan away, TimeSpan most)
    {
        var pause = away / 30 > ShortestDelay ? away / 30 : ShortestDelay;
        return pause < most ? pause : most;
    }

    private long? SinceOf(string brokerName) => _groups.TryGetValue(brokerName, out var group) ? group.Since : null;
}
