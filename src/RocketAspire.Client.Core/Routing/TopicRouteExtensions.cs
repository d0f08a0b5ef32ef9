namespace RocketAspire.Client.Routing;

internal static class TopicRouteExtensions
{
    public static bool HasMaster(this TopicRouteData route, string brokerName)
    {
        foreach (var broker in route.BrokerDatas)
        {
            if (broker.BrokerName == brokerName) return broker.MasterAddress is not null;
        }

        return false;
    }

    /// <summary>Whether the route lacks a broker group or a master that the other one has.</summary>
    public static bool HasLess(this TopicRouteData route, TopicRouteData known) => known.QueueDatas.Any(data =>
        route.QueueDatas.All(present => present.BrokerName != data.BrokerName)
            || (known.HasMaster(data.BrokerName) && !route.HasMaster(data.BrokerName)));

    /// <summary>
    /// Adds the broker groups and masters that only the other route contains. Returns the same object when there are none.
    /// </summary>
    public static TopicRouteData? Join(this TopicRouteData? route, TopicRouteData? other)
    {
        if (route is null || other is null) return route ?? other;
        if (!route.HasLess(other)) return route;
        var more = other.QueueDatas.Where(data => route.QueueDatas.All(present => present.BrokerName != data.BrokerName));
        var better = other.BrokerDatas.Where(broker => route.BrokerDatas.All(present => present.BrokerName != broker.BrokerName)
            || (broker.MasterAddress is not null && !route.HasMaster(broker.BrokerName))).ToList();
        return route with
        {
            QueueDatas = [.. route.QueueDatas, .. more],
            BrokerDatas = [.. route.BrokerDatas.Where(broker => better.TrueForAll(one => one.BrokerName != broker.BrokerName)), .. better],
        };
    }
}
