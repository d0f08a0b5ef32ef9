namespace RocketAspire.Production.Restarting;

/// <param name="Group">Null for a name server.</param>
internal sealed record RestartNode(string Name, string? Group)
{
    public bool IsPending { get; init; }

    public bool Leads { get; init; }

    /// <summary>Whether it is a name server with a controller, or a broker that needs controllers.</summary>
    public bool UsesControllers { get; init; }
}

/// <param name="Nodes">In the order of the record.</param>
/// <param name="Faults">For each failed check, the nodes that may have caused it.</param>
internal sealed record RestartState(IReadOnlyList<RestartNode> Nodes, IReadOnlyList<IReadOnlyList<string>> Faults)
{
    /// <summary>The group of the broker that has restarted last.</summary>
    public string? CurrentGroup { get; init; }

    /// <summary>Whether a name server still runs without its recorded controller.</summary>
    public bool LacksControllers { get; init; }

    /// <summary>Whether the faults were there before the first restart, and have outlasted what a starting node needs.</summary>
    public bool AreFaultsOld { get; init; }
}

/// <summary>What a rolling restart does next. With neither value, all nodes have restarted.</summary>
/// <param name="Node">The node that may stop now.</param>
/// <param name="Fault">The index of the fault that must end first.</param>
internal sealed record NextNode(string? Node, int? Fault)
{
    /// <summary>
    /// Name servers come first. Then one group after the other, because clients must learn that a group is back before the next one
    /// pauses. In a group the leader comes last, so that it changes only once.
    /// </summary>
    public static NextNode Choose(RestartState state)
    {
        var pending = state.Nodes.Where(static node => node.IsPending).ToList();
        var first = FirstOf(pending, state.CurrentGroup);
        var blocking = state.Faults.Index().Where(fault => !AwaitsControllers(state, first, fault.Item)).ToList();
        if (blocking.Count == 0) return new(first?.Name, null);

        // New files may be the cure for the one node that explains all faults.
        var suspects = blocking.Select(static fault => fault.Item.AsEnumerable()).Aggregate(Enumerable.Intersect).ToList();
        if (state.AreFaultsOld && suspects is [var only] && pending.Exists(node => node.Name == only)) return new(only, null);
        return new(null, blocking[0].Index);
    }

    private static RestartNode? FirstOf(List<RestartNode> pending, string? currentGroup)
    {
        if (pending.Find(static node => node.Group is null) is { } nameServer) return nameServer;
        var group = pending.Exists(node => node.Group == currentGroup) ? currentGroup : pending.FirstOrDefault()?.Group;
        return pending.Where(node => node.Group == group).MinBy(static node => node.Leads);
    }

    /// <summary>The first group with controllers can't start before most name servers have restarted with theirs.</summary>
    private static bool AwaitsControllers(RestartState state, RestartNode? next, IReadOnlyList<string> suspects) =>
        state.LacksControllers
        && next is { Group: null, UsesControllers: true }
        && suspects is [var suspect, ..]
        && state.Nodes.First(node => node.Name == suspect) is { Group: not null, UsesControllers: true };
}
