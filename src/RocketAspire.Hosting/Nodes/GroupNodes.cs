using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Nodes;

/// <param name="name">The group's <c>brokerName</c>. A group that the cluster lacks has no nodes.</param>
internal sealed class GroupNodes(RocketMQClusterResource cluster, string name)
{
    public List<IRocketMQNode> All { get; } = [.. cluster.Nodes.Where(node => node.Broker?.BrokerName == name)];

    /// <summary>The master, or all nodes of a group that elects its leader.</summary>
    public List<IRocketMQNode> Candidates => Elects ? All : All.FindAll(static node => node.Broker!.IsMaster);

    public bool Elects => All[0].Broker!.HasElectedMaster;

    public int Majority => (All.Count / 2) + 1;

    /// <summary>How many candidates must run for the group to have a leader. Apache's controllers appoint any one replica.</summary>
    public int NeededToLead => All[0].Broker!.IsDLedger ? Majority : 1;

    /// <summary>How many nodes must run for the leader to acknowledge a message.</summary>
    public int NeededToAcknowledge
    {
        get
        {
            // The planner gives such a group this minInSyncReplicas. With an even number of nodes, it is less than a majority.
            if (All[0].Broker!.IsControlled) return (All.Count + 1) / 2;
            if (Elects) return Majority;
            var master = Candidates[0].Broker!;
            var waitsForSlave = master.IsSynchronousMaster && !master.Settings.Get(BrokerConf.EnableAutoInSyncReplicas);
            return waitsForSlave ? 2 : 1;
        }
    }
}
