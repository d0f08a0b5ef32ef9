using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.Proxy;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests.Combinations;

/// <summary>The engine's nodes and proxy in this process.</summary>
internal sealed class CombinedEngine(Combination combination) : CombinedCluster(combination)
{
    private readonly Combination _combination = combination;

    protected override (ClusterTopology Topology, IDisposable? Ports) Place(ClusterPlan plan)
    {
        var placed = PlacedCluster.InFreeBlock(plan, Folder, _combination.Release);
        return (placed.Topology, placed.Ports);
    }

    protected override Task StartNodesAsync() => Keep(new InProcessCluster(new(Topology, Folder), new())).StartNodesAsync(Ct);

    protected override async Task<(string Remoting, string Grpc)> StartProxyAsync()
    {
        var options = new ProxyOptions
        {
            NameServers = [.. Topology.NameServers.Select(static node => node.Address)],
            Listen = new(IPAddress.Loopback, 0),
            RemotingPort = 0,
            BehaveLike = _combination.Release,
            MetadataMaxAge = TimeSpan.FromSeconds(1),
            SendTimeout = Cluster.RequestTimeout,
            Credentials = Topology.Access?.Nodes,
            AccessOfCluster = Topology.Access is null ? null : EngineCluster.UsersOf,
        };
        var proxy = Keep(await EmbeddedProxy.StartAsync(options, NullLoggerFactory.Instance, Ct));
        return (proxy.RemotingEndpoint!.ToString(), proxy.Endpoint.ToString());
    }
}
