using RocketAspire.Clusters.Topology;

namespace RocketAspire.Clusters.Tests.Topology;

internal static class Placed
{
    /// <summary>Demands that the plan has no problem.</summary>
    public static ClusterTopology Of(ClusterPlan plan, Placement placement)
    {
        var topology = TopologyPlanner.Place(plan, placement, out var problems);
        Assert.Empty(problems);
        return topology!;
    }
}
