using RocketAspire.Client;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>The master or leader of a broker group, and the slaves or followers that answer.</summary>
/// <param name="IsComplete">Whether all nodes of the group answer.</param>
internal sealed record ReplicaGroup(ReplicaNode Leader, IReadOnlyList<ReplicaNode> Copies, bool IsComplete)
{
    public string Name => Leader.Node.BrokerName;

    /// <summary>Each node needs the offsets repair, because a copy may become the leader.</summary>
    public bool IsRepaired => Leader.IsRepaired && Copies.All(static copy => copy.IsRepaired);

    /// <summary>Returns null unless the name servers agree on a master, and that one answers.</summary>
    public static ReplicaGroup? Of(IReadOnlyList<BrokerNode> nodes, IReadOnlyList<ReplicaNode> answering, IEnumerable<ClusterInfo> views)
    {
        var lists = views.Select(view => view.BrokerAddrTable.GetValueOrDefault(nodes[0].BrokerName)?.BrokerAddrs)
            .Where(static listed => listed?.ContainsKey(0) == true).ToList();
        if (lists.Select(static listed => listed![0]).Distinct().ToList() is not [var address]) return null;
        var leader = answering.FirstOrDefault(one => one.Registered == address);
        if (leader is null && nodes[0].HasElectedMaster)
        {
            // The engine's leader registers an address that the whole group shares.
            var elected = lists.Select(listed => ElectedGroup.Of(nodes, listed).Leader).FirstOrDefault(static node => node is not null);
            leader = answering.FirstOrDefault(one => one.Name == elected?.Name);
        }

        return leader is null ? null : new(leader, [.. answering.Where(one => one != leader)], answering.Count == nodes.Count);
    }
}
