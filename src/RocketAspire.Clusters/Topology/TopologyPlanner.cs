using System.Collections.Immutable;
using System.Globalization;
using RocketAspire.Hosting;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <summary>Turns what a cluster consists of into nodes, each with the file that it will read. Pure: it writes nothing.</summary>
internal sealed class TopologyPlanner(ClusterPlan plan, Placement placement)
{
    // The leader of a group of three is found at 14911.
    private const int FirstLeaderOrdinal = 4;

    // Two log files of the usual size, so that the newest GiB always stays.
    private const long TemporaryLogBytes = 2L << 30;

    private static readonly KeyValuePair<string, string>[] UserStores =
    [
        new("authenticationMetadataProvider", "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider"),
        new("authorizationMetadataProvider", "org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider"),
    ];

    private readonly string _nameServerList = string.Join(';', NameServerPlaces(placement, plan.NameServers).Select(Address));

    // Of each controller; the first name servers have one, unless no group needs them.
    private readonly IReadOnlyList<string> _controllers = [.. NameServerPlaces(placement, ControllersOf(plan)).Select(PeerAddress)];

    /// <param name="problems">Why it could not work, each in one line that names the setting and both parties; empty when it can.</param>
    public static ClusterTopology? Place(ClusterPlan plan, Placement placement, out IReadOnlyList<string> problems)
    {
        problems = [.. plan.Problems(placement.RunsApache), .. WithoutControllers(plan, placement)];
        if (problems.Count > 0) return null;
        var planner = new TopologyPlanner(plan, placement);
        var brokers = planner.Brokers(out var refused);
        var topology = new ClusterTopology(plan.ClusterName, planner.NameServers(), brokers)
        {
            Proxy = placement.Proxy,
            Access = plan.Access,
            DefaultKeys = SharedDefaults.KeysLeftBy(plan),
            Abilities = BrokerAbilities.Of(placement, brokers),
        };
        problems =
            [.. refused, .. topology.Problems(placement.RunsApache), .. topology.Abilities.Problems(plan.Topics, plan.ConsumerGroups)];
        return problems.Count > 0 ? null : topology;
    }

    private static IEnumerable<string> WithoutControllers(ClusterPlan plan, Placement placement) =>
        placement.Reads(BrokerConf.EnableControllerMode)
            ? []
            : plan.Groups.OfType<ControllerGroup>().Select(static group =>
                $"controller group {group.Name}: this release of RocketMQ has no controllers; use 5.0 or later, or a DLedger group");

    /// <summary>An even number of controllers would outlive no more losses than one less.</summary>
    internal static int ControllersIn(int nameServers) => nameServers - 1 + nameServers % 2;

    private static int ControllersOf(ClusterPlan plan) =>
        plan.Groups.Any(static group => group is ControllerGroup) ? ControllersIn(plan.NameServers) : 0;

    private static string Address(NodePlace place) => string.Create(CultureInfo.InvariantCulture, $"{place.Host}:{place.Port}");

    private static string PeerAddress(NodePlace place) => Address(place with { Port = place.PeerPort });

    private static IEnumerable<NodePlace> NameServerPlaces(Placement placement, int count) =>
        Enumerable.Range(0, count).Select(i => placement.NameServer(i, NodeNames.OfNameServer(i)));

    private ImmutableArray<NameServerNode> NameServers()
    {
        var nodes = ImmutableArray.CreateBuilder<NameServerNode>();
        for (var i = 0; i < plan.NameServers; i++)
        {
            var name = NodeNames.OfNameServer(i);
            var place = placement.NameServer(i, name);
            var pairs = new List<KeyValuePair<string, string>> { NameServerConf.ListenPort.With(place.Port) };
            if (placement.BindAddress is { } bind) pairs.Add(NameServerConf.BindAddress.With(bind));
            pairs.Add(NameServerConf.KvConfigPath.With(place.Folder + "/kvConfig.json"));
            pairs.Add(NameServerConf.ConfigStorePath.With(place.Folder + "/namesrv.properties"));
            if (placement.BehaveLike is { } release) pairs.Add(NameServerConf.BehaveLike.With(release));
            if (i < _controllers.Count) pairs.AddRange(Controller(i, place));
            nodes.Add(new NameServerNode(name, place.Host, PropertiesFile.From(pairs.Where(p => IsRead(NameServerConf.Find(p.Key))))));
        }
        return nodes.ToImmutable();
    }

    private IEnumerable<KeyValuePair<string, string>> Controller(int index, NodePlace place)
    {
        yield return NameServerConf.EnableControllerInNamesrv.With(true);
        yield return NameServerConf.ControllerDLegerGroup.With(plan.ClusterName + "-controllers");
        yield return NameServerConf.ControllerDLegerPeers.With(Peers(_controllers));
        yield return NameServerConf.ControllerDLegerSelfId.With(PeerId(index));
        yield return NameServerConf.ControllerStorePath.With(place.Folder + "/controller");
    }

    private ImmutableArray<BrokerNode> Brokers(out List<string> refused)
    {
        var nodes = ImmutableArray.CreateBuilder<BrokerNode>();
        var ordinal = 0;
        var leaderOrdinal = Math.Max(FirstLeaderOrdinal, plan.Groups.Sum(static group => group.Size));
        for (var g = 0; g < plan.Groups.Length; g++)
        {
            nodes.AddRange(plan.Groups[g] switch
            {
                MasterSlaveGroup group => MasterSlave(group, g, ref ordinal),
                DLedgerGroup group => Elected(group, g, leaderOrdinal++, ref ordinal, DLedger),
                ControllerGroup group => Elected(group, g, leaderOrdinal++, ref ordinal, Controlled),
                var other => throw new NotSupportedException($"no nodes are known for a {other.GetType().Name}"),
            });
        }
        refused = [.. Unknown(nodes)];
        ImmutableArray<BrokerNode> brokers =
            [.. nodes.Select(Override).Select(WithSecondCopy).Select(WithSlaveTimeout).Select(WithUserStores)];
        var wantsLiteTopics = plan.GetsTopicsLater || plan.Topics.Any(static topic => topic.IsLite);
        return wantsLiteTopics && BrokerAbilities.NeedLiteSettings(placement, brokers) ? [.. brokers.Select(WithLiteSettings)] : brokers;
    }

    private List<BrokerNode> MasterSlave(MasterSlaveGroup group, int index, ref int ordinal)
    {
        var nodes = new List<BrokerNode>();
        for (var member = 0; member <= group.Slaves; member++)
        {
            var name = NodeNames.OfBroker(group.Name, member, elects: false);
            var place = placement.Broker(index, member, ordinal++, name, group.Name);
            var pairs = Identity(group.Name);
            pairs.Add(BrokerConf.BrokerId.With(member));
            AddCommon(pairs, place);
            pairs.AddRange(Roles(group, isSlave: member > 0));
            nodes.Add(new BrokerNode(name, place.Host, FileOf(pairs)) { Disk = place.Disk });
        }
        return nodes;
    }

    /// <summary>Leaves out what has no effect: a slave waits for no replica.</summary>
    private static IEnumerable<KeyValuePair<string, string>> Roles(MasterSlaveGroup group, bool isSlave)
    {
        var sync = group.Replication == Replication.Sync;
        yield return BrokerConf.BrokerRole.With(isSlave ? BrokerRole.Slave : sync ? BrokerRole.SyncMaster : BrokerRole.AsyncMaster);
        yield return BrokerConf.FlushDiskType.With(sync && !isSlave ? FlushDiskType.SyncFlush : FlushDiskType.AsyncFlush);
        if (!isSlave && group.Slaves > 0) yield return BrokerConf.TotalReplicas.With(1 + group.Slaves);
    }

    /// <param name="group">Nodes that are alike.</param>
    /// <param name="leaderOrdinal">Of the address that its leader has.</param>
    /// <param name="ordinal">Of its first node.</param>
    /// <param name="settings">What a node of such a group needs beside what all brokers have, by its number and all nodes' peers.</param>
    private List<BrokerNode> Elected(
        BrokerGroup group,
        int index,
        int leaderOrdinal,
        ref int ordinal,
        Func<BrokerGroup, int, string, IEnumerable<KeyValuePair<string, string>>> settings
    )
    {
        var places = new List<(string Name, NodePlace Place)>();
        for (var member = 0; member < group.Size; member++)
        {
            var name = NodeNames.OfBroker(group.Name, member, elects: true);
            places.Add((name, placement.Broker(index, member, ordinal++, name, group.Name)));
        }
        var peers = Peers(places.Select(static p => PeerAddress(p.Place)));
        return
        [
            .. places.Select((p, member) =>
            {
                var pairs = Identity(group.Name);
                AddCommon(pairs, p.Place);
                pairs.Add(BrokerConf.FlushDiskType.With(FlushDiskType.SyncFlush));
                pairs.AddRange(settings(group, member, peers));
                return new BrokerNode(p.Name, p.Place.Host, FileOf(pairs))
                {
                    LeaderPort = placement.LeaderPort(leaderOrdinal),
                    Disk = p.Place.Disk,
                };
            }),
        ];
    }

    private IEnumerable<KeyValuePair<string, string>> DLedger(BrokerGroup group, int member, string peers)
    {
        yield return BrokerConf.EnableDLegerCommitLog.With(true);
        foreach (var pair in PeersOf(group, member, peers)) yield return pair;
        // By default a 5.x node that was killed can leave messages out of its queues, and as the leader gives their offsets again.
        if (!placement.HasOwnEngine) yield return new("recheckReputOffsetFromCq", "true");
        if (placement.IsPublished) yield return BrokerConf.SendMessageThreadPoolNums.With(4);
    }

    private IEnumerable<KeyValuePair<string, string>> Controlled(BrokerGroup group, int member, string peers)
    {
        yield return BrokerConf.EnableControllerMode.With(true);
        yield return BrokerConf.ControllerAddr.With(string.Join(';', _controllers));
        if (placement.HasOwnEngine)
        {
            foreach (var pair in PeersOf(group, member, peers)) yield return pair;
            yield break;
        }

        // What a node is until the controllers have appointed a master.
        yield return BrokerConf.BrokerRole.With(BrokerRole.Slave);
        yield return BrokerConf.BrokerId.With(-1);
        yield return BrokerConf.TotalReplicas.With(group.Size);
        // By default a master's own copy is enough, and the next master may lack what was acknowledged.
        yield return BrokerConf.AllAckInSyncStateSet.With(true);
        yield return BrokerConf.MinInSyncReplicas.With((group.Size + 1) / 2);
        // A copy learns where to follow a new master when it registers. The group refuses messages until then.
        var period = BrokerConf.RegisterNameServerPeriod.With(10_000);
        if (!placement.Defaults.Contains(period)) yield return period;
    }

    private static IEnumerable<KeyValuePair<string, string>> PeersOf(BrokerGroup group, int member, string peers) =>
        [BrokerConf.DLegerGroup.With(group.Name), BrokerConf.DLegerPeers.With(peers), BrokerConf.DLegerSelfId.With(PeerId(member))];

    private static string PeerId(int member) => string.Create(CultureInfo.InvariantCulture, $"n{member}");

    private static string Peers(IEnumerable<string> addresses) =>
        string.Join(';', addresses.Select(static (address, member) => $"{PeerId(member)}-{address}"));

    private PropertiesFile FileOf(IEnumerable<KeyValuePair<string, string>> pairs) =>
        PropertiesFile.From(pairs.Where(p => IsRead(BrokerConf.Find(p.Key))));

    private bool IsRead(BrokerConfKey? key) => key is null || placement.Reads(key);

    private List<KeyValuePair<string, string>> Identity(string brokerName) =>
        [BrokerConf.BrokerClusterName.With(plan.ClusterName), BrokerConf.BrokerName.With(brokerName)];

    private void AddCommon(List<KeyValuePair<string, string>> pairs, NodePlace place)
    {
        pairs.Add(BrokerConf.NamesrvAddr.With(_nameServerList));
        pairs.Add(BrokerConf.ListenPort.With(place.Port));
        if (placement.WritesAddress)
        {
            pairs.Add(BrokerConf.BrokerIP1.With(place.Host));
            pairs.Add(BrokerConf.BrokerIP2.With(place.Host));
        }
        if (placement.BindAddress is { } bind) pairs.Add(BrokerConf.BindAddress.With(bind));
        pairs.AddRange(placement.Defaults);
        if (plan.IsDataTemporary && placement.HasOwnEngine) pairs.Add(BrokerConf.CommitLogSizeLimit.With(TemporaryLogBytes));
        pairs.AddRange(plan.Access?.Settings(placement.HasUsers, placement.AccessHomeOf(place)) ?? []);
        // With the older name, group a on topic b_c and group a_b on topic c receive each other's retries from Apache's broker.
        // Nodes that behave like a release get the same name, because accounts need a right for it.
        if ((placement.BehaveLike?.Release ?? placement.Release)?.Reads(BrokerConf.EnableRetryTopicV2) == true)
            pairs.Add(BrokerConf.EnableRetryTopicV2.With(true));
        pairs.Add(BrokerConf.StorePathRootDir.With(placement.StoreOf(place)));
        pairs.Add(BrokerConf.StorePathCommitLog.With(placement.StoreOf(place) + "/commitlog"));
    }

    private IEnumerable<string> Unknown(IReadOnlyCollection<BrokerNode> nodes)
    {
        foreach (var setting in plan.Settings)
        {
            if (setting.Broker is { } broker && !nodes.Any(n => n.Name == broker || n.BrokerName == broker))
            {
                yield return $"{setting.Key} of {broker}: there is no such broker; there are "
                    + $"{string.Join(", ", nodes.Select(n => n.Name))}";
            }
        }
    }

    /// <summary>A whole group's setting first, then the node's own, each in the order in which they were given.</summary>
    private BrokerNode Override(BrokerNode node)
    {
        if (plan.Settings.IsEmpty) return node;
        var pairs = node.Conf.Lines.Select(l => new KeyValuePair<string, string>(l.Key, l.Value)).ToList();
        var names = plan.Settings.Where(s => s.Broker is null)
            .Concat(plan.Settings.Where(s => s.Broker is { } name && name == node.BrokerName && IsGroupWide(name)))
            .Concat(plan.Settings.Where(s => s.Broker == node.Name));
        foreach (var setting in names)
        {
            var at = pairs.FindIndex(p => p.Key == setting.Key);
            var pair = new KeyValuePair<string, string>(setting.Key, setting.Value);
            if (at < 0) pairs.Add(pair);
            else pairs[at] = pair;
            // The log lies in the store's folder unless a setting says otherwise.
            if (setting.Key == BrokerConf.StorePathRootDir.Name && names.All(s => s.Key != BrokerConf.StorePathCommitLog.Name))
                pairs.RemoveAll(p => p.Key == BrokerConf.StorePathCommitLog.Name);
        }
        return node.WithConf(PropertiesFile.From(pairs));
    }

    /// <summary>From 5.0 on, the role alone doesn't make a master wait. The user's settings can change that role.</summary>
    private BrokerNode WithSecondCopy(BrokerNode node)
    {
        var hasSlave = node.Settings.Get(BrokerConf.TotalReplicas) > 1;
        var needsIt = node.IsSynchronousMaster && hasSlave && IsRead(BrokerConf.InSyncReplicas);
        return needsIt ? WithDefaults(node, [BrokerConf.InSyncReplicas.With(2)]) : node;
    }

    /// <summary>It follows the user's settings, which can change a role. Publishing adds it with its other settings.</summary>
    private BrokerNode WithSlaveTimeout(BrokerNode node)
    {
        var needsIt = !placement.IsPublished && node.IsSynchronousMaster && IsRead(BrokerConf.SlaveTimeout);
        return needsIt ? WithDefaults(node, [SharedDefaults.SlaveTimeout]) : node;
    }

    /// <summary>With ACL 2.0, Apache's broker doesn't start unless its settings name the classes that store users and policies.</summary>
    private BrokerNode WithUserStores(BrokerNode node) => placement.HasOwnEngine || !node.HasUsers ? node : WithDefaults(node, UserStores);

    /// <summary>A value of the user stays, and <see cref="BrokerAbilities"/> refuses a Lite topic when that value is false.</summary>
    private static BrokerNode WithLiteSettings(BrokerNode node) =>
        WithDefaults(node, LiteBrokers.Settings.Select(static key => KeyValuePair.Create(key, "true")));

    /// <summary>Appends the settings that the node's file lacks.</summary>
    private static BrokerNode WithDefaults(BrokerNode node, IEnumerable<KeyValuePair<string, string>> defaults)
    {
        var unset = defaults.Where(pair => node.Conf.Get(pair.Key) is null);
        return node.WithConf(unset.Aggregate(node.Conf, static (conf, pair) => conf.With(pair.Key, pair.Value)));
    }

    /// <summary>A master bears its group's name, so the name of a master/slave group means the master alone.</summary>
    private bool IsGroupWide(string name) => plan.Groups.Any(g => g.Name == name && g is not MasterSlaveGroup);
}
