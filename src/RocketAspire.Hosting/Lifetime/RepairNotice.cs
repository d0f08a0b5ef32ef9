using System.Collections.Concurrent;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>Asks started brokers whether they run with the <see cref="OffsetsRepair"/>, and says so, or warns of the defect.</summary>
internal sealed class RepairNotice(RocketMQClusterResource cluster, ClusterBuilder plan)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, bool> _warned = [];

    /// <summary>Asks all brokers when the cluster is ready, and later each one that has restarted.</summary>
    public void OnReady(ResourceReadyEvent e)
    {
        if (cluster.Topology is not { } topology) return;
        var node = e.Resource as IRocketMQNode;
        var hasRestarted = node?.Cluster == cluster && ClusterReadiness.Of(cluster).WasAnnounced;
        if (e.Resource != cluster && !hasRestarted) return;
        if (!plan.Engine.TriesOffsetsRepair(topology)) return;
        HostTask.Start(e.Services, "the check of the offsets repair", stopping => TellAsync(topology, node, stopping));
    }

    private async Task TellAsync(ClusterTopology topology, IRocketMQNode? restarted, CancellationToken token)
    {
        var brokers = OffsetsRepair.ReplicatedBrokers(topology)
            .Where(one => restarted is null || one.Address == restarted.Address).ToList();
        var connection = ClusterReadiness.Of(cluster).Connect(RequestTimeout);
        NodeAnswer<BrokerSetup>[] setups;
        await using (connection.ConfigureAwait(false))
        {
            var answers = brokers.Select(broker => NodeAnswer.OfAsync(BrokerSetup.ReadAsync(connection, broker.Address, token)));
            setups = await Task.WhenAll(answers).ConfigureAwait(false);
        }

        var lacking = brokers.Where((_, i) => setups[i].Value is not { } one || !OffsetsRepairState.IsAppliedIn(one.Settings)).ToList();
        if (lacking.Count == 0 && restarted is null)
            cluster.Notices.WarnOfPart($"RocketMQ 5.5.0 runs with the offsets repair for its replicas; {OffsetsRepairState.Advice}");

        // The tag of an image may name no release.
        var release = topology.Abilities.Exact ?? setups.Select(static setup => setup.Value?.Release).Max();
        if (release is { } known && ReleaseDefects.OffsetsNotCopied.Affects(known)) WarnOnce(lacking, known);
    }

    private void WarnOnce(List<BrokerNode> brokers, ApacheRelease release)
    {
        List<string> names = [];
        foreach (var broker in brokers)
        {
            var isNews = _warned.TryAdd(broker.Name, true);
            if (isNews) names.Add(broker.Name);
        }

        if (names.Count == 0) return;
        cluster.Notices.WarnOfPart(
            $"{string.Join(", ", names)} didn't confirm the offsets repair; the start of a broker's log says why. "
            + ReleaseDefects.OffsetsNotCopied.Describe(release));
    }
}
