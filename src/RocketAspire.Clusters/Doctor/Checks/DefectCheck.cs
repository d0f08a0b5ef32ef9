using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Warns of each known defect of the running release that this cluster can meet.</summary>
internal static class DefectCheck
{
    private const string Name = "release";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts) => [.. Defects(facts), .. Repairs(facts)];

    private static IEnumerable<DoctorFinding> Repairs(ClusterFacts facts) =>
        from report in facts.Replication
        where report.Group is { IsRepaired: true, IsComplete: true, Copies.Count: > 0 }
        select DoctorFinding.Ok(Name, $"{report.Group.Name} runs with the offsets repair; {OffsetsRepairState.Advice}");

    /// <summary>What a repaired leader lets its copies read says nothing about a successor without the repair.</summary>
    private static bool MayCopyOffsets(ClusterFacts facts, ReplicationReport report)
    {
        // A node that refuses to tell its settings may have the repair.
        var refusing = facts.Brokers.Where(static broker => broker.Refusal is not null).Select(static broker => broker.Name).ToList();
        return LacksRepair(report.Group.Leader) ? report.SawOffsetsCopied : !report.Group.Copies.Any(LacksRepair);

        bool LacksRepair(ReplicaNode node) => !node.IsRepaired && !refusing.Contains(node.Name);
    }

    private static IEnumerable<DoctorFinding> Defects(ClusterFacts facts) =>
        from report in facts.Replication
        from node in report.Group.Copies.Prepend(report.Group.Leader)
        where node.Release is not null
        from defect in ReleaseDefects.Of(node.Release!.Value, TraitsOf(facts, report))
        where node.Has(defect) && !(defect == ReleaseDefects.OffsetsNotCopied && MayCopyOffsets(facts, report))
        group report.Group.Name by (node.Release, Defect: defect) into same
        let text = $"RocketMQ {same.Key.Release}{same.Key.Defect.Condition} on {string.Join(", ", same.Distinct())}"
        select DoctorFinding.Warn(Name, $"{text}: {same.Key.Defect.Symptom}", same.Key.Defect.WayOut);

    /// <remarks>No node tells which peers it admits. The replication check names that defect when it finds its effect.</remarks>
    private static ClusterTraits TraitsOf(ClusterFacts facts, ReplicationReport report)
    {
        var nodes = facts.Brokers.Select(static broker => broker.Node).Where(node => node.BrokerName == report.Group.Name);
        var traits = PlannedDefects.TraitsOf([.. nodes]);
        var attributes = report.Topics.SelectMany(static topic => topic.Attributes ?? []).ToList();
        if (facts.HasProxy) traits |= ClusterTraits.Proxy;
        if (attributes.Count > 0) traits |= ClusterTraits.TopicAttributes;
        if (attributes.Contains(new(TopicAttributes.MessageType, TopicAttributes.LiteType))) traits |= ClusterTraits.LiteTopics;
        return traits;
    }
}
