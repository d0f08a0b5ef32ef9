using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Proxy.Cluster;

internal static class ClusterFailure
{
    /// <summary>Whether a node was unreachable or its answer unreadable, which is no fault of this proxy.</summary>
    public static bool Matches(Exception e) => Failures.IsCluster(e) || e is FastJsonException or TimeoutException;
}
