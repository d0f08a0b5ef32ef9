using RocketAspire.Protocol.Remoting;

namespace RocketAspire.NameServer;

/// <summary>
/// Routes for clients that stay in their own zone: <c>rocketmq.zone</c> and <c>rocketmq.zone.mode=true</c> of Apache's client.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/namesrv/src/main/java/org/apache/rocketmq/namesrv/route/ZoneRouteRPCHook.java
/// </remarks>
internal static class Zone
{
    /// <summary>Null for a client that takes brokers of any zone.</summary>
    public static string? Of(ExtFields fields) =>
        fields.GetBoolean("__ZONE_MODE", false) && fields["__ZONE_NAME"] is { } name && !string.IsNullOrWhiteSpace(name) ? name : null;

    /// <summary>Leaves out the brokers of other zones. A group without its master stays, so that its slaves can still be read.</summary>
    public static TopicRouteData Filter(TopicRouteData route, string zone)
    {
        var brokers = route.BrokerDatas
            .Where(broker => broker.MasterAddress is null || zone.Equals(broker.ZoneName, StringComparison.OrdinalIgnoreCase))
            .ToList();
        var others = route.BrokerDatas.Except(brokers).Select(static broker => broker.BrokerName).ToHashSet(StringComparer.Ordinal);
        return route with { BrokerDatas = brokers, QueueDatas = [.. route.QueueDatas.Where(queue => !others.Contains(queue.BrokerName))] };
    }
}
