using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Settings;
using RocketAspire.Local;
using RocketAspire.Protocol.Config;
using RocketAspire.Proxy;

namespace RocketAspire.Tool.Local;

/// <summary>The proxy of <c>rocketmq up</c>. Only this class touches ASP.NET Core, so that no other command loads it.</summary>
internal static class LocalProxy
{
    /// <summary>Null when the cluster has no proxy. If it should have one, a line in <paramref name="errors"/> says why.</summary>
    public static async Task<IAsyncDisposable?> StartAsync(
        InProcessCluster cluster, ILoggerFactory logs, TextWriter errors, CancellationToken cancellationToken)
    {
        if (cluster.Topology.Proxy is not { } place) return null;
        var address = cluster.Brokers[0].Broker!.Endpoint.Address;
        var problem = ProbeAccount.Of(cluster.Topology, cluster.Folder) is not null
            ? "proxy: the brokers ask for accounts, so the cluster runs without its proxy; an AppHost starts one that checks them"
            : PortCheck.OptionalPortTaken(address.ToString(), place.Port, "proxy", "proxy for clients of RocketMQ 5");
        if (problem is null)
        {
            var options = new ProxyOptions
            {
                NameServers = [.. cluster.NameServers.Select(static node => node.Address)],
                Listen = new IPEndPoint(address, place.Port),
                BehaveLike = BrokerConf.BehaveLike.Parse(cluster.Topology.Brokers[0].Conf.Get(BrokerConf.BehaveLike.Name)),
            };
            try
            {
                return await EmbeddedProxy.StartAsync(options, logs, cancellationToken);
            }
            catch (IOException e)
            {
                // Another program took the port after the check.
                problem = $"proxy: {e.Message.ReplaceLineEndings(" ")}; the cluster runs without its proxy";
            }
        }

        await errors.WriteLineAsync(problem);
        return null;
    }
}
