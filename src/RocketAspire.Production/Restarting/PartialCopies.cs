using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Production.Restarting;

/// <summary>The nodes that keep up with their groups, and still lack messages. No restart cures that.</summary>
/// <param name="WhyUnknown">The reason for another look; null when each node was compared.</param>
internal sealed record PartialCopies(IReadOnlyList<ReplicationFault> Faults, string? WhyUnknown)
{
    public static async Task<PartialCopies> OfAsync(
        IEnumerable<ReplicaGroup> groups, RocketMQConnection connection, CancellationToken token)
    {
        var ofGroups = await Task.WhenAll(groups.Select(new FullCopyCheck(connection, token).RunAsync));
        var byProof = ofGroups.SelectMany(static faults => faults).Where(static fault => !fault.IsRemark)
            .ToLookup(static fault => fault.Finding.Severity == DoctorSeverity.Fail);
        return new([.. byProof[true]], byProof[false].FirstOrDefault()?.Finding.Message);
    }

    /// <returns>What the node lacks; null when it is a full copy.</returns>
    public DoctorFinding? Of(ReplicaNode node) => Faults.FirstOrDefault(fault => fault.Suspects.Contains(node.Name))?.Finding;
}
