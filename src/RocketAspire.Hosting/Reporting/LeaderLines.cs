using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Names the leader of each group that elects one: when the cluster is ready, and after each election.</summary>
internal sealed class LeaderLines
{
    private readonly Dictionary<(RocketMQClusterResource Cluster, string Group), LiveMaster> _named = [];

    public void Show(RocketMQClusterResource cluster)
    {
        var readiness = ClusterReadiness.Of(cluster);
        var electing = cluster.Nodes.Where(node => readiness.BrokerOf(node) is { HasElectedMaster: true }).Select(static node => node.Name);
        foreach (var group in readiness.Masters.IntersectBy(electing, static master => master.Node).GroupBy(static master => master.Group))
        {
            // For a moment after a change, the former leader may not have been asked again.
            if (group.ToList() is not [var leader] || _named.GetValueOrDefault((cluster, group.Key)) == leader) continue;
            _named[(cluster, group.Key)] = leader;
            cluster.Notices.Say($"{leader.Node} leads {group.Key}");
        }
    }
}
