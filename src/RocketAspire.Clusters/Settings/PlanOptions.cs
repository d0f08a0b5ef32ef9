using RocketAspire.Clusters.Topology;

namespace RocketAspire.Clusters.Settings;

internal static class PlanOptions
{
    public static ClusterPlan With(this ClusterPlan plan, RocketMQSettings settings) =>
        plan with { NameServers = settings.NameServers ?? plan.NameServers };
}
