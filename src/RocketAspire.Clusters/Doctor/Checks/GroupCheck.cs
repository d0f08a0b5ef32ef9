using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>
/// Checks that the members of each consumer group have the same subscriptions. Only our brokers report this, and only a fault is a finding.
/// </summary>
internal static class GroupCheck
{
    private const string Name = "groups";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts) =>
        from told in facts.Brokers.SelectMany(static b => BrokerTroubles.GroupsOf(b.Runtime)).DistinctBy(static told => told.Key)
        orderby told.Key
        select DoctorFinding.Fail(
            Name, $"consumer group {told.Key} contradicts itself: {told.Value}",
            "give all members of a group the same subscriptions and mode, and each an id of its own; other consumers need another group");
}
