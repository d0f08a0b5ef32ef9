using RocketAspire.Client;
using RocketAspire.Operations.Replicas;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Finds broker groups that have a master and still get no messages. Only such a group is a finding.</summary>
internal static class WriteCheck
{
    private const string Name = "writes";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts) =>
        facts.Brokers.GroupBy(static b => b.Node.BrokerName, StringComparer.Ordinal).SelectMany(group => Bad(group, facts))
            .Concat(LeftByHandover(facts));

    private static IEnumerable<DoctorFinding> LeftByHandover(ClusterFacts facts) =>
        from broker in facts.Brokers
        where broker.Node.HasElectedMaster
        from left in (TemporarySetting?[])[FenceOf(broker), RetryPause.Find(broker.Node.Address, key => broker.InForce?.Get(key))]
        where left is not null
        select DoctorFinding.Fail(
            Name,
            $"{broker.Name} {left.Effect}: a handover has changed a setting",
            "unless that command still runs, " + (left is RetryPause pause ? pause.Remedy : "restore it with " + left.RestoreCommand));

    private static SendFence? FenceOf(BrokerFacts broker) => SendFence.Find(broker.Node.Address, key => broker.InForce?.Get(key));

    private static IEnumerable<DoctorFinding> Bad(IGrouping<string, BrokerFacts> group, ClusterFacts facts)
    {
        var refusing = group.Where(static b => b.Node.HasElectedMaster || b.Node.IsMaster)
            .Where(static b => (PermissionOf(b) & PermName.Write) == 0).ToList();
        foreach (var b in refusing)
        {
            var when = b.Node.HasElectedMaster ? " while it leads" : "";
            yield return DoctorFinding.Fail(
                Name,
                $"{b.Name} takes no messages{when}: its brokerPermission is {PermissionOf(b)}",
                "unless it is being drained, set brokerPermission=6");
        }

        // A broker registers its topics with its own permission, so that setting explains the routes.
        var closing = facts.NameServers.Where(n => n.Closed.Contains(group.Key)).Select(static n => n.Name).ToList();
        if (refusing.Count > 0 || closing.Count == 0) yield break;
        yield return DoctorFinding.Fail(
            Name,
            $"writes to {group.Key} are stopped at {string.Join(", ", closing)}: producers that ask there send it no messages",
            $"unless it is being drained, resume them with rocketmq broker writable {Shell.Word(group.Key)} on");
    }

    private static int PermissionOf(BrokerFacts b) => BrokerConf.BrokerPermission.Parse(b.InForce?.Get(BrokerConf.BrokerPermission.Name));
}
