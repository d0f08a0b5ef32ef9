using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Topology;

namespace RocketAspire.Clusters.Settings;

/// <summary>Applies the options that change a cluster's plan.</summary>
internal static class PlanOptions
{
    /// <summary>The plan with what the user's options say, which wins over an AppHost's calls.</summary>
    public static ClusterPlan With(this ClusterPlan plan, RocketMQSettings settings) =>
        plan with { NameServers = settings.NameServers ?? plan.NameServers };
}
