namespace RocketAspire.Client.Admin;

/// <summary>Removes other clusters from the answers of name servers that several clusters share.</summary>
/// <remarks>Each operation finds its brokers in these answers, so none can forget the limit.</remarks>
internal static class ClusterFilter
{
    /// <param name="cluster">Null keeps all.</param>
    public static ClusterInfo Of(this ClusterInfo info, string? cluster) => cluster is null ? info : new()
    {
        BrokerAddrTable = new(info.BrokerAddrTable.Where(one => one.Value.Cluster == cluster).ToDictionary(), StringComparer.Ordinal),
        ClusterAddrTable = new(info.ClusterAddrTable.Where(one => one.Key == cluster).ToDictionary(), StringComparer.Ordinal),
    };

    /// <returns>Null when only other clusters have the topic.</returns>
    public static TopicRouteData? Of(this TopicRouteData? route, string? cluster)
    {
        if (route is null || cluster is null) return route;
        var others = route.BrokerDatas.Where(one => one.Cluster != cluster).Select(static one => one.BrokerName).ToHashSet();
        var own = route with
        {
            BrokerDatas = [.. route.BrokerDatas.Where(one => !others.Contains(one.BrokerName))],
            QueueDatas = [.. route.QueueDatas.Where(one => !others.Contains(one.BrokerName))],
        };
        return own.BrokerDatas.Count == 0 ? null : own;
    }
}
