using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Readiness;

internal sealed class ProbeRunner(RocketMQClusterResource cluster, IServiceProvider services)
{
    private const string Name = "the check of the nodes";

    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(2);

    /// <summary>The pause between the probes of a node whose role can change.</summary>
    private static readonly TimeSpan SteadyWithElections = TimeSpan.FromMilliseconds(500);

    private readonly ClusterReadiness _readiness = ClusterReadiness.Of(cluster);
    private readonly ConcurrentDictionary<IRocketMQNode, NodeWatch> _watches = [];
    private readonly ReplicaWatch _replicas = new(ClusterReadiness.Of(cluster), TimeProvider.System);

    public void Start()
    {
        if (cluster.Existing is { } existing) HostTask.Start(services, Name, _readiness.Follow(existing).RunAsync);
        else HostTask.Start(services, Name, RunAsync);
    }

    /// <inheritdoc cref="NodeWatch.AskAgainAsync"/>
    public Task AskAgainAsync(IRocketMQNode node, CancellationToken cancellationToken) => WatchOf(node).AskAgainAsync(cancellationToken);

    /// <summary>Null for a node that needs no network of containers.</summary>
    private static Func<bool>? NetworkCheckOf(IRocketMQNode node) =>
        node is RocketMQContainerResource ? () => LocalNetwork.Has(node.Address) : null;

    private NodeWatch WatchOf(IRocketMQNode node) => _watches.GetOrAdd(node, static node =>
    {
        var steady = node.Broker?.HasElectedMaster == true ? SteadyWithElections : Steady;
        return new(node, () => Beat.Next(steady), TimeProvider.System);
    });

    private async Task RunAsync(CancellationToken stopping)
    {
        // Until the control plane starts the first node no node could answer.
        await _readiness.Started.WaitAsync(stopping).ConfigureAwait(false);
        var topology = cluster.Topology!;
        var connection = _readiness.Connect();
        var probes = new ClusterProbes(topology, connection, ProbeAccount.Of(topology, cluster.DataPath));
        await using (probes.ConfigureAwait(false))
            await Task.WhenAll(cluster.Nodes.Select(node => WatchAsync(node, probes, connection, stopping))).ConfigureAwait(false);
    }

    private Task WatchAsync(IRocketMQNode node, ClusterProbes probes, RocketMQConnection connection, CancellationToken stopping)
    {
        var watch = WatchOf(node);
        var hasNetwork = NetworkCheckOf(node);
        if (node.Broker is not { } broker)
        {
            var nameServer = cluster.Topology!.NameServers.First(one => one.Address == node.Address);
            return watch.RunAsync(probes.Of(nameServer, hasNetwork), stopping);
        }

        var hasReplicas = new GroupNodes(cluster, broker.BrokerName).All.Count > 1;
        if (!hasReplicas) return watch.RunAsync(probes.Of(broker, hasNetwork), stopping);

        var check = new MessageCheck(connection, broker.BrokerName, (runtime, askedAt) => _replicas.Note(node, runtime, askedAt));
        return Task.WhenAll(
            watch.RunAsync(probes.Of(broker, hasNetwork, check), stopping),
            _replicas.PollAsync(node, connection, hasNetwork, stopping));
    }
}
