using System.Runtime.InteropServices;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

internal static class PlannedDefects
{
    /// <summary>What the brokers and the declarations show. The caller adds what only it knows, such as a proxy.</summary>
    public static ClusterTraits TraitsOf(ClusterPlan plan, ClusterTopology topology)
    {
        var traits = TraitsOf(topology.Brokers);
        if (plan.Topics.Any(static topic => topic.IsLite)) traits |= ClusterTraits.LiteTopics;
        if (plan.ConsumerGroups.Any(static group => group.Pops == true)) traits |= ClusterTraits.PoppingGroups;
        return traits;
    }

    /// <summary>What the settings of planned or running brokers show.</summary>
    public static ClusterTraits TraitsOf(IReadOnlyList<BrokerNode> brokers)
    {
        (ClusterTraits Trait, bool IsThere)[] traits =
        [
            (ClusterTraits.Replicas, brokers.CountBy(static one => one.BrokerName).Any(static group => group.Value > 1)),
            (ClusterTraits.DLedger, brokers.Any(static one => one.IsDLedger)),
            (ClusterTraits.Controllers, brokers.Any(static one => one.IsControlled)),
            (ClusterTraits.Accounts,
                brokers.Any(static one => one.Settings.Get(AuthConf.AuthorizationEnabled) || one.Settings.Get(BrokerConf.AclEnable))),
            (ClusterTraits.PopInRocksDb, brokers.Any(static one => TableSettings.IsOn(one.Conf.Get("popConsumerKVServiceEnable") ?? ""))),
        ];
        return traits.Where(static one => one.IsThere).Aggregate(ClusterTraits.None, static (all, one) => all | one.Trait);
    }

    /// <summary>The trait of nodes that run on Linux on this machine, in containers or directly.</summary>
    public static ClusterTraits OfLinuxHere =>
        RuntimeInformation.OSArchitecture == Architecture.Arm64 ? ClusterTraits.LinuxArm64 : ClusterTraits.None;

    /// <summary>One line for each warned defect. Nodes that imitate a release have only the defects that they reproduce.</summary>
    /// <param name="except">A defect that the caller reports itself.</param>
    public static IEnumerable<string> Warnings(BrokerAbilities brokers, ClusterTraits traits, ReleaseDefect? except = null)
    {
        if (brokers.Exact is not { } release) return [];
        return ReleaseDefects.Of(release, traits)
            .Where(defect => defect != except && (!brokers.IsImitated || defect.IsImitated))
            .Select(defect => defect.Describe(release));
    }
}
