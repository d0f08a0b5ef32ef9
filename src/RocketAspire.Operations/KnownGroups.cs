using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Finds broker groups that a name server still mentions, also when none of their nodes is registered.</summary>
internal static class KnownGroups
{
    /// <param name="sees">The name server's list of brokers.</param>
    public static async Task<IReadOnlyList<string>> OfAsync(
        RocketMQAdmin admin, string nameServer, ClusterInfo sees, CancellationToken cancellationToken)
    {
        // Each broker has this topic.
        var route = await admin.GetRouteAsync(nameServer, TopicNames.SelfTest, cancellationToken).ConfigureAwait(false);
        return [.. sees.BrokerAddrTable.Keys.Union(sees.ClusterAddrTable.Values.SelectMany(static names => names))
            .Union(route?.QueueDatas.Select(static one => one.BrokerName) ?? [])];
    }
}
