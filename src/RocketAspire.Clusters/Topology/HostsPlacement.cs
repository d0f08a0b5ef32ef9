namespace RocketAspire.Clusters.Topology;

/// <summary>
/// Nodes spread over hosts so that no host holds two copies of one group's log while there are hosts enough: a group's slaves are
/// on the hosts after its master's; each DLedger node is on its own host.
/// </summary>
/// <param name="hosts">The hosts' addresses, one at least.</param>
internal sealed class HostsPlacement(IReadOnlyList<string> hosts, IReadOnlyList<BrokerGroup> groups, int portOffset = 0) : Placement
{
    public const string DataRoot = "/data/rocketmq";

    private const int PeerPort = 40911;
    private const string DataPath = DataRoot + "/";

    private readonly Dictionary<int, int> _slavesOnHost = [];
    private readonly List<int> _masterHosts = MasterHosts(hosts.Count, groups);

    /// <summary>On a host with several addresses, RocketMQ may choose the wrong one.</summary>
    public override bool WritesAddress => true;

    internal override bool IsPublished => true;

    public override IReadOnlyList<KeyValuePair<string, string>> Defaults { get; } =
    [
        .. SharedDefaults.OfCreation,
        new("deleteWhen", "04"),
        new("fileReservedTime", "120"),
        new("mappedFileSizeCommitLog", "1073741824"),
        new("mappedFileSizeConsumeQueue", "6000000"),
    ];

    public override NodePlace NameServer(int index, string name) =>
        NodePlace.OfNameServer(
            hosts[HostOfNameServer(index)],
            LocalPlacement.FirstNameServerPort + index / hosts.Count + portOffset,
            DataPath + name
        );

    public override NodePlace Broker(int group, int member, int ordinal, string name, string brokerName)
    {
        var host = (_masterHosts[group] + member) % hosts.Count;
        // Masters come first on their host, so that each is found at 10911; slaves after them.
        var place = member == 0 ? _masterHosts.Take(group).Count(h => h == host) : MastersOn(host) + NextSlave(host);
        var folder = DataPath + (groups[group].Size > hosts.Count ? name : brokerName);
        var port = LocalPlacement.FirstBrokerPort + place * LocalPlacement.BrokerPortStep + portOffset;
        return new NodePlace(hosts[host], port, folder, PeerPort + place * LocalPlacement.BrokerPortStep + portOffset);
    }

    /// <summary>Why these hosts don't fit these nodes, in one line; null when they do.</summary>
    public static string? Problem(IReadOnlyList<string> hosts, ClusterPlan plan)
    {
        var brokers = plan.Groups.Sum(static g => g.Size);
        var used = Math.Max(brokers, plan.NameServers);
        return WhyTooFew(hosts, plan) ?? (hosts.Count > used
            ? $"--hosts: {hosts.Count} given for {brokers} brokers and {plan.NameServers} name servers: {hosts[used]} "
                + $"would get nothing; leave it out"
            : null);
    }

    /// <summary>Null when each group can be spread so that it survives the loss of a host.</summary>
    internal static string? WhyTooFew(IReadOnlyList<string> hosts, ClusterPlan plan)
    {
        foreach (var group in plan.Groups)
        {
            var least = group switch
            {
                MasterSlaveGroup { Slaves: > 0 } or ControllerGroup { Nodes: 2 } => 2,
                // Without any one host the others must still be a majority.
                DLedgerGroup or ControllerGroup { Nodes: > 2 } => (int)Math.Ceiling(group.Size / ((group.Size - 1) / 2.0)),
                _ => 1,
            };
            if (hosts.Count < least)
            {
                return $"--hosts: {hosts.Count} given, but {group.Name} has {group.Size} nodes and needs {least} hosts at least, so "
                    + $"that it outlives the loss of one";
            }
        }

        return null;
    }

    /// <summary>Masters are as far from each other as the groups' sizes ask for, so that no host is left out.</summary>
    private static List<int> MasterHosts(int hosts, IReadOnlyList<BrokerGroup> groups)
    {
        var (masters, before, all) = (new List<int>(), 0, groups.Sum(static g => g.Size));
        foreach (var group in groups)
        {
            masters.Add(before * hosts / all);
            before += group.Size;
        }
        return masters;
    }

    /// <summary>Two pairs on three hosts give the second host two brokers. No other name server moves: it may hold a controller.</summary>
    private int HostOfNameServer(int index) =>
        (hosts.Count == 3 && groups is [MasterSlaveGroup { Slaves: 1 }, MasterSlaveGroup { Slaves: 1 }] ? index * 2 : index) % hosts.Count;

    private int MastersOn(int host) => _masterHosts.Count(h => h == host);

    private int NextSlave(int host) => _slavesOnHost[host] = _slavesOnHost.GetValueOrDefault(host, -1) + 1;
}
