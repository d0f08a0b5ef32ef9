using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Proxy;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

internal static class EmbeddedClusterProxy
{
    /// <summary>Starts a proxy with a remoting port, which ends with the cluster.</summary>
    public static async Task<EmbeddedProxy> StartProxyAsync(this EmbeddedCluster cluster)
    {
        var options = new ProxyOptions
        {
            NameServers = [cluster.NameServers],
            ClusterName = "Embedded",
            Listen = new(IPAddress.Loopback, 0),
            RemotingPort = 0,
            Time = TestClock.Current,
            MetadataMaxAge = TimeSpan.FromSeconds(1),
            ProducerHeartbeatInterval = TimeSpan.FromMilliseconds(200),
        };
        return cluster.Own(await EmbeddedProxy.StartAsync(options, NullLoggerFactory.Instance, Ct));
    }
}
