using System.Collections.Immutable;
using System.Globalization;
using RocketAspire.Clusters.Access;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <param name="Name">The node's name: <c>namesrv-1</c>.</param>
internal sealed record NameServerNode(string Name, string Host, PropertiesFile Conf)
{
    public int Port { get; } = NameServerConf.ListenPort.Parse(Conf.Get(NameServerConf.ListenPort.Name));

    public string Address => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}

/// <summary>
/// One broker with its address and its file; everything it says about itself is read from the file that the broker reads.
/// </summary>
/// <param name="Name">The node's name: <c>broker-a</c>, <c>broker-a-s</c>, <c>broker-a-n0</c>.</param>
internal sealed record BrokerNode(string Name, string Host, PropertiesFile Conf)
{
    public BrokerSettings Settings { get; } = BrokerSettings.Read(Conf, out _);

    public string BrokerName => Settings.Get(BrokerConf.BrokerName);

    /// <summary>0 for a master; a DLedger node gets its number from its group.</summary>
    public long BrokerId => Settings.Get(BrokerConf.BrokerId);

    public bool IsDLedger => Settings.Get(BrokerConf.EnableDLegerCommitLog);

    /// <summary>Whether controllers appoint the master of its group.</summary>
    public bool IsControlled => Settings.IsControlled;

    /// <summary>Whether any node of its group can become the master.</summary>
    public bool HasElectedMaster => Settings.HasElectedMaster;

    public bool IsMaster => !HasElectedMaster && Settings.Get(BrokerConf.BrokerRole) != BrokerRole.Slave;

    /// <summary>As people call it: <c>SYNC_MASTER</c>, <c>SLAVE</c>, <c>DLEDGER n0</c>, <c>REPLICA</c> (with controllers).</summary>
    public string Role =>
        IsControlled ? "REPLICA"
        : IsDLedger ? "DLEDGER " + Settings.Get(BrokerConf.DLegerSelfId)
        : BrokerConf.BrokerRole.Format(Settings.Get(BrokerConf.BrokerRole));

    internal string ClusterName => Settings.Get(BrokerConf.BrokerClusterName);

    internal bool IsSynchronousMaster => IsMaster && Settings.Get(BrokerConf.BrokerRole) == BrokerRole.SyncMaster;

    internal bool HasUsers => Settings.Get(AuthConf.AuthenticationEnabled) || Settings.Get(AuthConf.AuthorizationEnabled);

    public int ListenPort => Settings.Get(BrokerConf.ListenPort);

    /// <summary>
    /// How its group calls it: a node with <c>dLegerPeers</c> its <c>dLegerSelfId</c>, another broker its <c>brokerId</c>.
    /// </summary>
    public string PeerName => Settings.HasPeers ? Settings.Get(BrokerConf.DLegerSelfId) : BrokerId.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// The port of the one address at which clients find the leader of its group; null when there is none. Not in its file, since
    /// Apache's broker has no such thing.
    /// </summary>
    public int? LeaderPort
    {
        get => field is null || Settings.Get(BrokerConf.BehaveLike) is { LeaderKeepsOwnAddress: true } ? null : field;
        init;
    }

    public string? LeaderAddress => LeaderPort is { } port ? string.Create(CultureInfo.InvariantCulture, $"{Host}:{port}") : null;

    public string? Disk { get; init; }

    public string StoreDirectory => Settings.Get(BrokerConf.StorePathRootDir);

    public string Address => string.Create(CultureInfo.InvariantCulture, $"{Host}:{ListenPort}");

    /// <summary>The same node with another file. A <c>with</c> expression would keep the old <see cref="Settings"/>.</summary>
    public BrokerNode WithConf(PropertiesFile conf) => new(Name, Host, conf) { LeaderPort = LeaderPort, Disk = Disk };
}

internal sealed record ClusterTopology(string ClusterName, ImmutableArray<NameServerNode> NameServers, ImmutableArray<BrokerNode> Brokers)
{
    /// <summary>The proxy for clients of RocketMQ 5; null when none comes with the cluster.</summary>
    public ProxyPlace? Proxy { get; init; }

    internal ClusterAccess? Access { get; init; }

    /// <summary>The keys whose planned values are only defaults, so that an administrator's change wins over them.</summary>
    internal IReadOnlyList<string> DefaultKeys { get; init; } = [];

    /// <summary>The kinds of topics and modes of groups that work on its brokers.</summary>
    internal BrokerAbilities Abilities { get; init; } = BrokerAbilities.OfEngine;

    /// <summary>The list that clients take: <c>ip:port;ip:port</c>.</summary>
    public string NameServerList => string.Join(';', NameServers.Select(n => n.Address));

    internal bool HasControllers => Brokers.Any(static broker => broker.IsControlled);

    /// <summary>Each port that a node opens, with the setting that it comes from.</summary>
    public IEnumerable<(string Node, string Host, string Setting, int Port)> Ports() =>
        NodePorts().Concat(Proxy is { } proxy ? [("proxy", proxy.Host, "--listen", proxy.Port)] : []);

    /// <summary>The same without the proxy, which is no node.</summary>
    internal IEnumerable<(string Node, string Host, string Setting, int Port)> NodePorts() =>
        Views().SelectMany(static v => v.Ports.Select(p => (v.Label, v.Address, p.Key, p.Port)));

    /// <summary>Everything that keeps this cluster from working, each in one line that names the setting and both parties.</summary>
    /// <param name="runsApache">Whether the nodes are Apache's, which may read keys that are newer than this catalogue.</param>
    internal IEnumerable<string> Problems(bool runsApache)
    {
        foreach (var (node, file, find) in NameServers.Select(n => (n.Name, n.Conf, (Func<string, BrokerConfKey?>)NameServerConf.Find))
            .Concat(Brokers.Select(b => (b.Name, b.Conf, (Func<string, BrokerConfKey?>)BrokerConf.Find))))
        {
            foreach (var line in file.Lines)
            {
                if (find(line.Key) is not { } key)
                {
                    if (!runsApache || !UnknownKeys.MayBeNew(line.Key))
                        yield return $"{line.Key} of {node}: {UnknownKeys.Explain(line.Key, line.Value)}";
                }
                else if (key.Check(line.Value) is { } wrong)
                {
                    yield return $"{line.Key} of {node}: {wrong}";
                }
                else if (runsApache && key == BrokerConf.BehaveLike)
                {
                    yield return $"{line.Key} of {node}: only the embedded engine reads it; use --behave-like for runs on that engine";
                }
            }
        }
        foreach (var broker in Brokers)
        {
            foreach (var problem in broker.Settings.ReleaseProblems().Where(static found => found.Severity == ConfSeverity.Error))
                yield return $"{problem.Key} of {broker.Name}: {problem.Message}";
        }
        foreach (var finding in NodeRules.Check(Views()))
            if (finding.Severity == ConfSeverity.Error) yield return $"{finding.Key} of {finding.Node.Label}: {finding.Message}";
    }

    private List<NodeView> Views()
    {
        // A group's nodes open its leader's port in turn: it is told of the first.
        var told = new HashSet<string>(StringComparer.Ordinal);
        return
        [
            .. NameServers.Select(n => NodeView.OfNameServer(n.Name, n.Host, n.Conf)),
            .. Brokers.Select(b => NodeView.OfBroker(b.Name, b.Host, b.Conf, told.Add(b.BrokerName) ? b.LeaderPort : null, b.Disk)),
        ];
    }
}
