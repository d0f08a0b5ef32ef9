using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Reports the faults of each <see cref="ReplicationReport"/>, or one line for all replicas.</summary>
internal static class ReplicationCheck
{
    private const string Reads = "reads";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts)
    {
        var copies = facts.Replication.Sum(static report => report.Group.Copies.Count);
        var sound = $"nothing of a leader's log, offsets, topics and groups is missing in {DoctorChecks.Count(copies, "copy", "copies")}";
        return facts.Replication.SelectMany(static report => report.Faults).Select(static fault => fault.Finding)
            .OrOk(ReplicationFault.Check, copies, sound);
    }

    /// <summary>Warns of slaves that refuse pulls. Those of RocketMQ 4, and of the engine without <c>behaveLike</c>, never do.</summary>
    public static IEnumerable<DoctorFinding> ExamineReads(ClusterFacts facts)
    {
        var names = facts.Brokers.Where(RefusesPulls).Select(static broker => broker.Name).ToList();
        if (names.Count == 0) yield break;
        yield return DoctorFinding.Warn(
            Reads,
            $"{string.Join(", ", names)} {(names.Count == 1 ? "serves" : "serve")} no reads, so consumers wait while a master is gone",
            "set slaveReadEnable=true on each broker");
    }

    private static bool RefusesPulls(BrokerFacts broker)
    {
        if (broker is not { InForce: { } inForce, Runtime.Release.Major: >= 5 }) return false;
        var settings = BrokerSettings.Read(inForce, out _);
        if (broker.Runtime.DeclaresCapabilities && settings.Get(BrokerConf.BehaveLike) is null) return false;
        return settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave && !settings.Get(BrokerConf.SlaveReadEnable);
    }
}
