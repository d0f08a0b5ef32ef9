using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Restarting;

/// <summary>Whether the stop of a node keeps its group from acknowledging messages, and what producers see of that.</summary>
internal static class GroupPause
{
    private const int LeastNodesForMajority = 3;

    public static bool IsCausedBy(string node, ReplicaGroup group)
    {
        var leader = group.Leader.Node;
        if (leader.Name == node) return true;
        if (leader.IsDLedger) return group.Copies.Count + 1 < LeastNodesForMajority;
        // The master waits for a stopped replica until the controllers have dropped it from the in-sync set.
        if (leader.IsControlled) return true;
        var neededSlaves = Math.Max(1, leader.Settings.Get(BrokerConf.InSyncReplicas) - 1);
        return leader.Settings.Get(BrokerConf.BrokerRole) == BrokerRole.SyncMaster && group.Copies.Count - 1 < neededSlaves;
    }

    /// <summary>What the producers see that still send to the group.</summary>
    /// <param name="isHandedOver">Whether an elected leader has given up its role before it stops.</param>
    /// <param name="poll">The longest time between two route polls of a client.</param>
    public static string Describe(string node, ReplicaGroup group, bool isHandedOver, TimeSpan poll)
    {
        var leader = group.Leader;
        var stale = $"a client that refreshes routes on a timer needs up to {poll.TotalSeconds:0} s more";
        if (leader.Name != node)
        {
            return leader.Node.HasElectedMaster
                ? $"sends to {group.Name} may be slow or fail until {node} is back"
                : $"until {node} is back, sends to {group.Name} may time out or return SLAVE_NOT_AVAILABLE; it delivers these messages, "
                    + "so a producer that sends them again makes duplicates";
        }

        if (!leader.Node.HasElectedMaster) return $"{group.Name} takes no messages until {node} is back; {stale}";
        var pause = isHandedOver ? "for a few seconds" : $"until {node} has ended and the group has elected a leader";
        // A follower of RocketMQ 5 answers SYSTEM_BUSY, which Java clients retry elsewhere only since 5.3.0.
        var busy = leader.Release?.HasPop == true ? ", and Java clients before 5.3 throw \"system busy\" until then" : "";
        return $"{group.Name} takes no messages {pause}; {stale}{busy}";
    }
}
