namespace RocketAspire.Console.Cluster;

/// <summary>
/// Follows each broker through elections, restarts and changes of its address. Name servers list addresses: they drop a node that has
/// ended, keep one for a while that is frozen, and list our engine's leader under an address that its group shares.
/// </summary>
/// <remarks>
/// It knows a broker by its own address and its name. An AppHost passes the names in AppHost__Nodes, and otherwise a name follows from
/// dLegerSelfId or brokerId. Without an AppHost, a broker with controllers is known only by its address.
/// </remarks>
/// <param name="expected">Brokers that have these names, and are missed even if they were never seen.</param>
internal sealed class NodeRoster(IReadOnlyList<ExpectedNode> expected)
{
    /// <summary>How long a broker that is no longer registered stays on the pages as gone, unless it is expected.</summary>
    private static readonly TimeSpan GoneShownFor = TimeSpan.FromMinutes(10);

    /// <summary>The id of a node of an electing group whose role is unknown.</summary>
    private const long NoRole = -1;

    /// <summary>The own address of the node that last answered at each shared address.</summary>
    private readonly Dictionary<string, string> _holders = new(StringComparer.Ordinal);
    private List<(BrokerState Node, DateTimeOffset ListedAt)> _seen = [];
    private DateTimeOffset _lookedAt;

    /// <summary>
    /// The nodes to ask although no name server lists them, because they answered the last poll. A restarted name server knows no broker
    /// yet, and a node that wins an election ends one registration and begins another.
    /// </summary>
    public IEnumerable<BrokerState> Unlisted(IReadOnlyList<BrokerState> listed) =>
        from node in _seen.Select(static seen => seen.Node)
        where node.Health == BrokerHealth.Up && !listed.Any(one => one.Address == node.Address || IsSame(one, node))
        select node with { Id = node.IsElected ? NoRole : node.Id, SharedAddress = null };

    public void Forget(string group) => _seen.RemoveAll(seen => seen.Node.Group == group);

    /// <param name="listed">The result of asking each address that a name server lists.</param>
    /// <param name="unlisted">The result of asking <see cref="Unlisted"/>.</param>
    /// <returns>Each node once, in an order that roles and health don't change.</returns>
    public IReadOnlyList<BrokerState> Merge(IReadOnlyList<BrokerState> listed, IReadOnlyList<BrokerState> unlisted, DateTimeOffset now)
    {
        foreach (var node in listed.Where(static node => node.SharedAddress is not null)) _holders[node.SharedAddress!] = node.Address;
        var present = Distinct(listed.Select(Identify).OfType<BrokerState>());
        var absent = _seen
            .Where(seen => !_holders.ContainsKey(seen.Node.Address) && !present.Exists(node => IsSame(node, seen.Node)))
            .Where(seen => now - seen.ListedAt <= GoneShownFor || seen.Node.IsExpected)
            .Select(seen => (Node: AsAnswered(seen.Node, unlisted), seen.ListedAt))
            .ToList();

        List<BrokerState> nodes = [.. present, .. absent.Select(seen => AsShown(seen.Node, isJustMissed: seen.ListedAt == _lookedAt))];
        nodes.AddRange(NeverSeen(nodes));
        _seen = [.. present.Select(node => (node, now)), .. absent];
        _lookedAt = now;
        return [.. nodes.GroupBy(static node => (node.Cluster, node.Group)).SelectMany(InFixedOrder)];
    }

    /// <summary>A container comes back under its name with another address, which another node may have had.</summary>
    private static bool IsSame(BrokerState one, BrokerState other) =>
        one.Group == other.Group
        && (one.KnownName is null || other.KnownName is null ? one.Address == other.Address : one.KnownName == other.KnownName);

    /// <summary>Prefers the entry that answers, and then the one as leader. Two brokers that both answer stay two.</summary>
    private static List<BrokerState> Distinct(IEnumerable<BrokerState> entries)
    {
        List<BrokerState> nodes = [];
        foreach (var entry in entries.OrderByDescending(static node => node.Answers).ThenByDescending(static node => node.IsMaster))
        {
            var isRepeated = nodes.Exists(node =>
                node.Group == entry.Group && (node.Address == entry.Address || (!entry.Answers && IsSame(node, entry))));
            if (!isRepeated) nodes.Add(entry);
        }

        return nodes;
    }

    private static BrokerState AsAnswered(BrokerState node, IReadOnlyList<BrokerState> unlisted) =>
        unlisted.Any(one => one.Group == node.Group && one.Address == node.Address && one.Health == BrokerHealth.Up)
            ? node with { Id = node.IsElected ? NoRole : node.Id, SharedAddress = null }
            : node with { Health = BrokerHealth.Gone, SharedAddress = null };

    /// <summary>A node that answers may be between two registrations for one poll. After that, clients can't find it.</summary>
    private static BrokerState AsShown(BrokerState node, bool isJustMissed) =>
        node is { Health: BrokerHealth.Up, IsElected: true } && isJustMissed
            ? node
            : node with { Health = BrokerHealth.Gone, StillRuns = node.Health == BrokerHealth.Up };

    private static IEnumerable<BrokerState> InFixedOrder(IEnumerable<BrokerState> group)
    {
        if (group.FirstOrDefault(static node => node.IsElected) is not { } member)
            return group.OrderBy(static node => node.Id).ThenBy(static node => node.Address, StringComparer.Ordinal);
        return group.Select(node => node with { IsElected = true, Elects = member.Elects })
            .OrderBy(static node => node.Name, StringComparer.Ordinal);
    }

    /// <summary>A node that doesn't answer is the one that last answered at its address.</summary>
    /// <returns>Null for a shared address whose last holder is unknown.</returns>
    private BrokerState? Identify(BrokerState entry)
    {
        if (entry.Health != BrokerHealth.Up)
        {
            var address = _holders.GetValueOrDefault(entry.Address, entry.Address);
            var before = _seen.Select(static seen => seen.Node)
                .FirstOrDefault(node => node.Group == entry.Group && node.Address == address);
            entry = entry with
            {
                Address = address,
                KnownName = before?.KnownName,
                Elects = before?.Elects ?? false,
                IsElected = before?.IsElected ?? false,
            };
        }

        var ofGroup = expected.Where(node => node.Group == entry.Group).ToList();
        if (ofGroup.Find(node => node.Address == entry.Address) is { } own) return entry with { KnownName = own.Name, IsExpected = true };
        return ofGroup.Count > 0 && entry is { IsMaster: true, Health: BrokerHealth.Silent } ? null : entry;
    }

    /// <summary>A broker that refuses this console at a shared address may be any of them.</summary>
    private List<BrokerState> NeverSeen(List<BrokerState> nodes) =>
    [
        .. from members in expected.Where(static node => node.Group.Length > 0).GroupBy(static node => node.Group)
           where nodes.Count > 0 && !nodes.Exists(node => node.Group == members.Key && node.Refusal is not null)
           from member in members.Index()
           where !nodes.Exists(node => node.Address == member.Item.Address)
           select new BrokerState
           {
               Cluster = (nodes.Find(node => node.Group == members.Key) ?? nodes[0]).Cluster,
               Group = members.Key,
               Id = member.Index,
               Address = member.Item.Address,
               KnownName = member.Item.Name,
               IsExpected = true,
               Health = BrokerHealth.Gone,
           },
    ];
}
