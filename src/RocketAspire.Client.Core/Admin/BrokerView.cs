namespace RocketAspire.Client.Admin;

/// <summary>A broker group that a change can't reach, and whose part of an answer is missing or may be out of date.</summary>
/// <param name="HasStandIn">Another node of the group answers reads in place of the master.</param>
internal sealed record ClusterGap(string Group, Exception Reason, bool HasStandIn = false)
{
    /// <summary>The group of the gap of a cluster in which no broker is registered or expected.</summary>
    public const string AllGroups = "the cluster";

    /// <summary>A master of Apache that starts without its store overwrites the topics and offsets of its slave.</summary>
    public const string MasterAdvice = "start the master only if it still has its store; otherwise rebuild it with rocketmq recover";

    /// <summary>Whether only one node is missing, for what each node stores by itself.</summary>
    public bool LacksOneNode { get; init; }

    public string? Node { get; init; }

    public bool IsWholeGroup => !HasStandIn && !LacksOneNode;

    /// <summary>What is missing, for people only.</summary>
    public string Subject
    {
        get
        {
            if (LacksOneNode) return Node ?? $"a node of {Group}";
            return HasStandIn ? $"the master of {Group}" : Group;
        }
    }

    public static ClusterGap OfNode(BrokerEndpoint node, Exception reason) =>
        new(node.BrokerName, reason) { LacksOneNode = true, Node = node.Address };

    public static ClusterGap Of(string group, string problem, string advice, bool hasStandIn = false) =>
        new(group, new RocketMQBrokerNotFoundException(group) { Details = ($"broker group {group} {problem}", advice) }, hasStandIn);
}

/// <summary>The brokers of a cluster, or of one topic, as all name servers together list them, and the groups that are missing.</summary>
/// <param name="Nodes">Ordered by group. Each group begins with its master, if it has one.</param>
internal sealed record BrokerView(IReadOnlyList<BrokerEndpoint> Nodes, IReadOnlyList<ClusterGap> Gaps)
{
    /// <summary>The id of a node that a name server still lists as the master, although it no longer is.</summary>
    public const long FormerMaster = -1;

    public IReadOnlyList<BrokerEndpoint> Masters => [.. Nodes.Where(static node => node.IsMaster)];

    public IEnumerable<string> Groups => Nodes.Select(static node => node.BrokerName)
        .Union(Gaps.Select(static gap => gap.Group).Where(static name => name != ClusterGap.AllGroups)).Order(StringComparer.Ordinal);

    public BrokerView Only(IReadOnlyCollection<string> groups) =>
        new([.. Nodes.Where(node => groups.Contains(node.BrokerName))], [.. Gaps.Where(gap => groups.Contains(gap.Group))]);

    /// <summary>Returns the master of each group.</summary>
    /// <exception cref="RocketMQBrokerNotFoundException">A group is missing or has no master.</exception>
    public IReadOnlyList<BrokerEndpoint> DemandMasters() => Gaps is [var gap, ..] ? throw gap.Reason : Masters;

    /// <summary>Ends a search that has found nothing, when a group that wasn't asked may have the answer.</summary>
    /// <exception cref="RocketMQBrokerNotFoundException">No node of a group is registered.</exception>
    public void DemandGroups()
    {
        if (Gaps.FirstOrDefault(static gap => !gap.HasStandIn) is { } missing) throw missing.Reason;
    }

    /// <summary>Returns a name server's entry with the nodes that this view has for its group.</summary>
    public BrokerData Complete(BrokerData group) => group with
    {
        BrokerAddrs = new(Nodes.Where(node => node.BrokerName == group.BrokerName && node.BrokerId != FormerMaster)
            .DistinctBy(static node => node.BrokerId).ToDictionary(static node => node.BrokerId, static node => node.Address)),
    };
}
