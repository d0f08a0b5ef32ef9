using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Clusters.Readiness;

/// <summary>
/// The readiness check of a cluster. Open ports and log text don't count: each master must take messages, and each name server must see
/// each broker with its role.
/// </summary>
internal sealed class ClusterProbes(ClusterTopology topology, RocketMQConnection connection, ProbeAccount? account) : IAsyncDisposable
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(25);

    public ClusterTopology Topology => topology;

    public ProbeAccount? Account => account;

    public RocketMQAdmin Admin { get; } = new(connection, AdminScope.OfService);

    public NodeProbe Of(NameServerNode node, Func<bool>? hasNetwork = null) => new NameServerProbe(this, node, hasNetwork);

    /// <summary>Without a <paramref name="check"/> the probe sends a message through the broker.</summary>
    public NodeProbe Of(BrokerNode node, Func<bool>? hasNetwork = null, IBrokerCheck? check = null) =>
        new BrokerProbe(this, node, check ?? new MessageCheck(connection, node.BrokerName), hasNetwork)
        {
            Users = topology.Access is { } access && node.HasUsers ? new UserSync(access, connection, node.Address) : null,
        };

    /// <summary>Waits until all nodes are ready in one round of checks.</summary>
    /// <returns>Null, or the node and the problem that remained after the timeout.</returns>
    public async Task<string?> WaitAsync(Func<BrokerNode, IBrokerCheck?> checkOf, TimeSpan timeout, CancellationToken cancellationToken)
    {
        List<(string Name, NodeProbe Probe)> probes =
        [
            .. topology.Brokers.Select(node => (node.Name, Of(node, check: checkOf(node)))),
            .. topology.NameServers.Select(node => (node.Name, Of(node))),
        ];
        var started = Stopwatch.GetTimestamp();
        for (var pause = ShortestPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            if (await FirstProblemAsync(probes, cancellationToken).ConfigureAwait(false) is not { } problem) return null;
            if (timeout != Timeout.InfiniteTimeSpan && Stopwatch.GetElapsedTime(started) >= timeout) return problem;
            await Task.Delay(pause, cancellationToken).ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    private static async Task<string?> FirstProblemAsync(List<(string Name, NodeProbe Probe)> probes, CancellationToken cancellationToken)
    {
        foreach (var (name, probe) in probes)
            if ((await probe.CheckAsync(cancellationToken).ConfigureAwait(false)).Problem is { } problem) return $"{name}: {problem}";
        return null;
    }
}
