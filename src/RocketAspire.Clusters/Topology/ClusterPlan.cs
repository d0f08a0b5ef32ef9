using System.Collections.Immutable;
using RocketAspire.Clusters.Access;
using RocketAspire.Hosting;

namespace RocketAspire.Clusters.Topology;

/// <summary>Brokers that hold copies of the same log.</summary>
/// <param name="Name">The <c>brokerName</c>.</param>
internal abstract record BrokerGroup(string Name)
{
    internal virtual int Size => 1;
}

internal sealed record MasterSlaveGroup(string Name, int Slaves, Replication Replication) : BrokerGroup(Name)
{
    internal override int Size => 1 + Slaves;
}

internal sealed record DLedgerGroup(string Name, int Nodes) : BrokerGroup(Name)
{
    internal override int Size => Nodes;
}

/// <summary>Nodes of which the controllers inside the name servers appoint one as the master.</summary>
internal sealed record ControllerGroup(string Name, int Nodes) : BrokerGroup(Name)
{
    internal override int Size => Nodes;

    /// <summary>Our own engine appoints the master by a majority of its group. Apache's controllers need none.</summary>
    internal bool FitsOwnEngine => Nodes is 3 or 5 or 7;
}

/// <param name="Broker">A node's name (<c>broker-a-s</c>), a group's name (<c>broker-a</c> means all of it when it has no node of that
/// name), or null for each broker.</param>
internal sealed record BrokerSetting(string? Broker, string Key, string Value)
{
    internal bool IsSecret { get; init; }
}

/// <summary>What a cluster consists of, before it has addresses and folders.</summary>
internal sealed record ClusterPlan
{
    public const string DefaultTopology = "2m-2s-sync";

    /// <summary>The names that <see cref="Named"/> knows, the default first.</summary>
    public static ImmutableArray<string> Names { get; } = [DefaultTopology, "2m-2s-async", "2m-noslave", "controller", "dledger", "single"];

    public required string ClusterName { get; init; }

    public required int NameServers { get; init; }

    public required ImmutableArray<BrokerGroup> Groups { get; init; }

    /// <summary>In the order in which they were given; a later one wins.</summary>
    public ImmutableArray<BrokerSetting> Settings { get; init; } = [];

    internal IEnumerable<string> SecretSettings => Settings.Where(static setting => setting.IsSecret).Select(static setting => setting.Key);

    internal ImmutableArray<DeclaredTopic> Topics { get; init; } = [];

    internal ImmutableArray<DeclaredGroup> ConsumerGroups { get; init; } = [];

    /// <summary>Whether topics are declared only when the cluster runs, so that its brokers must be ready for each kind.</summary>
    internal bool GetsTopicsLater { get; init; }

    /// <summary>Null when the plan declares no accounts.</summary>
    internal ClusterAccess? Access { get; init; }

    /// <summary>Whether the data is removed when the cluster ends. Our brokers then limit the size of their logs.</summary>
    internal bool IsDataTemporary { get; init; }

    /// <summary>One of the topologies that go by a name, or null when there is none of that name.</summary>
    public static ClusterPlan? Named(string topology, string clusterName) => topology switch
    {
        "2m-2s-sync" => new ClusterPlan { ClusterName = clusterName, NameServers = 2, Groups = MasterSlave(2, 1, Replication.Sync) },
        "2m-2s-async" => new ClusterPlan { ClusterName = clusterName, NameServers = 2, Groups = MasterSlave(2, 1, Replication.Async) },
        "2m-noslave" => new ClusterPlan { ClusterName = clusterName, NameServers = 2, Groups = MasterSlave(2, 0, Replication.Async) },
        "controller" => new ClusterPlan { ClusterName = clusterName, NameServers = 3, Groups = [new ControllerGroup(GroupName(0), 3)] },
        "dledger" => new ClusterPlan { ClusterName = clusterName, NameServers = 3, Groups = [new DLedgerGroup(GroupName(0), 3)] },
        "single" => new ClusterPlan { ClusterName = clusterName, NameServers = 1, Groups = MasterSlave(1, 0, Replication.Async) },
        _ => null,
    };

    public static ImmutableArray<BrokerGroup> MasterSlave(int groups, int slavesPerMaster, Replication replication) =>
        [
            .. Enumerable
                .Range(0, Math.Clamp(groups, 0, 26))
                .Select(i => (BrokerGroup)new MasterSlaveGroup(GroupName(i), slavesPerMaster, replication)),
        ];

    /// <summary>Sets every group apart that could not work, each in one line that names the setting.</summary>
    internal IEnumerable<string> Problems(bool runsApache)
    {
        if (NameServers is < 1 or > 9) yield return $"name servers: {NameServers} asked for; allowed are 1 to 9";
        if (Groups.IsEmpty) yield return "broker groups: none asked for; allowed are 1 to 26";
        foreach (var group in Groups)
        {
            switch (group)
            {
                case MasterSlaveGroup { Slaves: < 0 or > 9 } g:
                    yield return $"slaves of {g.Name}: {g.Slaves} asked for; allowed are 0 to 9";
                    break;
                case MasterSlaveGroup { Slaves: 0, Replication: Replication.Sync } g:
                    yield return $"brokerRole of {g.Name}: SYNC_MASTER without a slave could never answer; give it a slave or use "
                        + $"Replication.Async";
                    break;
                case DLedgerGroup { Nodes: < 3 } g:
                    yield return $"dLegerPeers of {g.Name}: {g.Nodes} nodes asked for; a group needs three at least, or it can't outlive "
                        + $"the loss of one";
                    break;
                case DLedgerGroup { Nodes: > 7 } g:
                    yield return $"dLegerPeers of {g.Name}: {g.Nodes} nodes asked for; allowed are 3, 5 and 7";
                    break;
                case DLedgerGroup g when g.Nodes % 2 == 0:
                    yield return $"dLegerPeers of {g.Name}: {g.Nodes} nodes asked for; an even number outlives no more losses than "
                        + $"{g.Nodes - 1} would: use an odd one";
                    break;
            }
        }
        foreach (var group in Groups.OfType<ControllerGroup>())
        {
            var (fits, allowed) = runsApache ? (group.Nodes is >= 1 and <= 7, "1 to 7") : (group.FitsOwnEngine, "3, 5 and 7");
            if (!fits) yield return $"controller group {group.Name}: {group.Nodes} nodes asked for; allowed are {allowed}";
        }
        foreach (var twice in Groups.GroupBy(g => g.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
            yield return $"brokerName {twice.Key}: {twice.Count()} groups have it; each needs its own";
        foreach (var problem in DeclarationProblems()) yield return problem;
        foreach (var setting in Settings.Where(setting => Access is not null && ClusterAccess.Keys.Any(key => key.Name == setting.Key)))
            yield return $"{setting.Key}: WithAuthentication sets it; leave one of the two out";
    }

    internal IEnumerable<string> DeclarationProblems() =>
        Topics.Select(static topic => topic.Problem).Concat(ConsumerGroups.Select(static group => group.Problem)).OfType<string>().Concat(
            Topics.Select(static topic => "topic " + topic.Name).Concat(ConsumerGroups.Select(static group => "group " + group.Name))
                .CountBy(static name => name).Where(static same => same.Value > 1).Select(static same => $"{same.Key} is declared twice"));

    internal static string GroupName(int index) => $"broker-{(char)('a' + index)}";
}
