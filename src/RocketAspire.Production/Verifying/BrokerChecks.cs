using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Checks;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Verifying;

internal static class BrokerChecks
{
    public static IEnumerable<DoctorFinding> Of(RunningCluster cluster, Deployment deployment) => cluster.Nodes
        .SelectMany(node => (DoctorFinding?[])
            [StoreCheck.OfDisk(node.Name, node.Runtime, node.Settings.GetValueOrDefault), FailedRepairOf(node, deployment)])
        .OfType<DoctorFinding>();

    /// <returns>Null unless the start script of a broker with replicas has tried the offsets repair in vain.</returns>
    public static DoctorFinding? FailedRepairOf(RunningNode node, Deployment deployment)
    {
        var hasReplicas = deployment.Record.Active.Count(one => one.Group == node.Node.Group) > 1;
        if (!hasReplicas || !OffsetsRepairState.HasFailedIn(node.Settings)) return null;
        return DoctorFinding.Fail("release", $"{node.Name} runs without the offsets repair, so a failover can lose the consumer offsets",
            $"its output says why, usually for lack of a JDK; correct that, and run {deployment.Command("restart")} {node.Name}");
    }
}
