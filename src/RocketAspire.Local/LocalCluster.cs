using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Local;

/// <summary>A name server or broker that keeps its address and its data when it starts again.</summary>
internal interface ILocalNode : IAsyncDisposable
{
    string Name { get; }

    /// <summary>Does nothing while the node runs.</summary>
    Task StartAsync(CancellationToken cancellationToken);
}

/// <summary>Runs the nodes of a placed cluster from their settings files. Disposing of it stops them and releases the ports.</summary>
internal abstract class LocalCluster<TNode> : IAsyncDisposable
    where TNode : ILocalNode
{
    private readonly PlacedCluster _placed;

    private protected LocalCluster(PlacedCluster placed, Func<NameServerNode, TNode> nameServer, Func<BrokerNode, TNode> broker)
    {
        try
        {
            _placed = placed with { Topology = DataFolder.Write(placed.Topology, placed.Folder, DroppedChanges.Add) };
        }
        catch
        {
            placed.Ports?.Dispose();
            throw;
        }

        NameServers = [.. Topology.NameServers.Select(nameServer)];
        Brokers = [.. Topology.Brokers.Select(broker)];
    }

    public ClusterTopology Topology => _placed.Topology;

    /// <summary>Lines about the changed settings and the stores of earlier runs that this run doesn't use.</summary>
    public ICollection<string> DroppedChanges { get; } = [];

    public string Folder => _placed.Folder;

    public IReadOnlyList<TNode> NameServers { get; }

    /// <summary>In the order of the topology's brokers.</summary>
    public IReadOnlyList<TNode> Brokers { get; }

    public IEnumerable<TNode> Nodes => NameServers.Concat(Brokers);

    public TNode this[string name] => Nodes.Single(node => node.Name == name);

    /// <summary>Starts each node that is stopped, the name servers first. It doesn't wait until the cluster is ready.</summary>
    public async Task StartNodesAsync(CancellationToken cancellationToken)
    {
        foreach (var node in NameServers) await node.StartAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(Brokers.Select(node => Task.Run(() => node.StartAsync(cancellationToken), cancellationToken)))
            .ConfigureAwait(false);
    }

    /// <summary>Starts each node that is stopped, and waits until the cluster is ready.</summary>
    public async Task StartAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        await StartNodesAsync(cancellationToken).ConfigureAwait(false);
        if (await WaitUntilReadyAsync(timeout, cancellationToken).ConfigureAwait(false) is { } problem)
            throw new TimeoutException($"the cluster is not ready after {timeout.TotalSeconds:0.#} s: {problem}");
    }

    /// <summary>Waits until each group takes messages and each name server knows each broker.</summary>
    /// <returns>Null, or the node and the problem that remained after the timeout.</returns>
    public async Task<string?> WaitUntilReadyAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var probes = OpenProbes();
        await using (probes.ConfigureAwait(false))
            return await probes.WaitAsync(CheckOf, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The brokers stop first, because they sign off at the name servers.</summary>
    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        using var ports = _placed.Ports;
        try
        {
            await Task.WhenAll(Brokers.Select(static node => node.DisposeAsync().AsTask())).ConfigureAwait(false);
        }
        finally
        {
            foreach (var node in NameServers) await node.DisposeAsync().ConfigureAwait(false);
        }
    }

    private protected abstract ClusterProbes OpenProbes();

    /// <summary>Null lets the probe send a message through the broker.</summary>
    private protected virtual IBrokerCheck? CheckOf(BrokerNode node) => null;
}
