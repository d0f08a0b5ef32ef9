using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Reports the faults of each <see cref="ReplicationReport"/>, or one line for all replicas.</summary>
internal static class ReplicationCheck
{
    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts)
    {
        var copies = facts.Replication.Sum(static report => report.Group.Copies.Count);
        var sound = $"nothing of a leader's log, offsets, topics and groups is missing in {DoctorChecks.Count(copies, "copy", "copies")}";
        return facts.Replication.SelectMany(static report => report.Faults).Select(static fault => fault.Finding)
            .OrOk(ReplicationFault.Check, copies, sound);
    }
}
