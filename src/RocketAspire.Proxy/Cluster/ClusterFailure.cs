using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Proxy.Cluster;

internal static class ClusterFailure
{
    /// <summary>Whether a node was unreachable or its answer unreadable, which is no fault of this proxy.</summary>
    public static bool Matches(Exception e) =>
        e
            is RocketMQException
                or RemotingConnectException
                or RemotingSendException
                or RemotingTimeoutException
                or FastJsonException
                or TimeoutException;
}
