namespace RocketAspire.Clusters.Topology;

/// <summary>
/// A group that can have any of its nodes as the leader, as a name server sees it: the leader is brokerId 0. In a DLedger group node
/// <i>i</i> is <i>i</i> + 1 while it follows; controllers give out numbers in the order in which nodes come.
/// </summary>
internal sealed record ElectedGroup(BrokerNode? Leader, string? LeaderAddress, string? Problem)
{
    public static ElectedGroup Of(IReadOnlyList<BrokerNode> nodes, IReadOnlyDictionary<long, string>? seen)
    {
        if (seen is null || !seen.TryGetValue(0, out var leaderAddress))
            return new(null, null, $"sees no leader of {nodes[0].BrokerName} yet");
        var missing = nodes.Where((node, i) => !Follows(node, i, seen)).ToList();
        if (missing.Count == 0) return new(null, leaderAddress, $"still lists the leader of {nodes[0].BrokerName} as a follower");
        if (missing.Count > 1)
        {
            // The group's address doesn't tell which of them has it.
            var leads = nodes.FirstOrDefault(n => n.Address == leaderAddress);
            var followers = missing.Where(n => n != leads).Select(static n => n.Name);
            return new(
                null,
                leaderAddress,
                leads is null
                    ? $"sees only {nodes.Count - missing.Count} of the {nodes.Count - 1} followers of {nodes[0].BrokerName} yet"
                    : $"does not see {string.Join(", ", followers)} follow in {nodes[0].BrokerName} yet; {leads.Name} leads, at "
                        + $"{leaderAddress}"
            );
        }

        // The one that does not follow leads.
        var leader = missing[0];
        return leaderAddress == leader.Address || leaderAddress == leader.LeaderAddress ? new(leader, leaderAddress, null)
            : new(null, leaderAddress, $"sees the leader of {leader.BrokerName} at {leaderAddress}, which is not {leader.Name}'s address");
    }

    /// <param name="index">The node's position in its group.</param>
    public static bool Follows(BrokerNode node, int index, IReadOnlyDictionary<long, string> seen) =>
        node.IsControlled
            ? seen.Any(one => one.Key > 0 && one.Value == node.Address)
            : seen.TryGetValue(index + 1, out var address) && address == node.Address;
}
