using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <param name="PeersOnly">Whether only nodes of the same group connect to it.</param>
internal sealed record NodePort(int Port, string What, bool PeersOnly);

/// <summary>
/// One node's settings file and ports: what every way of publishing has in common. Publishers write units or YAML around them and
/// don't change them.
/// </summary>
/// <param name="Group">Its group; null for a name server.</param>
/// <param name="Role">As people call it: <c>NAMESRV</c>, <c>SYNC_MASTER</c>, <c>DLEDGER n0</c>.</param>
internal sealed record NodeFile(
    string Name,
    string? Group,
    string Host,
    string Role,
    string FileName,
    PropertiesFile Conf,
    int Port,
    IReadOnlyList<NodePort> Ports
)
{
    public const string NameServerRole = "NAMESRV";
    public const string ProxyRole = "PROXY";

    private static readonly string[] StoreKeys =
        ["storePathRootDir", "storePathCommitLog", "storePathDLedgerCommitLog", "readOnlyCommitLogStorePaths", "controllerStorePath"];

    /// <summary>A node also writes a backup or a temporary file beside each of these.</summary>
    private static readonly string[] FileKeys = ["storePathEpochFile", "storePathBrokerIdentity", "kvConfigPath"];

    public bool IsNameServer => Group is null;

    public bool IsProxy => Role == ProxyRole;

    public bool IsMaster => Role.EndsWith("_MASTER", StringComparison.Ordinal);

    /// <summary>The script of RocketMQ's distribution that starts it.</summary>
    public string Launcher => IsNameServer ? "mqnamesrv" : IsProxy ? "mqproxy" : "mqbroker";

    /// <summary>The port of its metrics for Prometheus; null when it has none.</summary>
    public int? MetricsPort => Conf.Get("metricsExporterType") == "PROM"
        ? BrokerConf.MetricsPromExporterPort.Parse(Conf.Get(BrokerConf.MetricsPromExporterPort.Name))
        : null;

    /// <summary>The folders that it writes its data to, each with its setting. A commit log can lie on several disks.</summary>
    public IEnumerable<(string Key, string Folder)> Stores => StoresOf(Conf);

    public static IEnumerable<(string Key, string Folder)> StoresOf(PropertiesFile conf) =>
        from key in StoreKeys.Concat(FileKeys)
        from path in conf.Get(key)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? []
        select (key, FileKeys.Contains(key) ? path[..Math.Max(0, path.LastIndexOf('/'))] : path.TrimEnd('/'));

    public static bool IsInside(string path, string folder) => (path + "/").StartsWith(folder + "/", StringComparison.Ordinal);

    /// <summary>Name servers first, then brokers, in the topology's order.</summary>
    public static IReadOnlyList<NodeFile> Of(ClusterTopology topology) =>
        [
            .. topology.NameServers.Select(n => new NodeFile(
                n.Name,
                null,
                n.Host,
                NameServerRole,
                n.Name + ".conf",
                n.Conf,
                n.Port,
                PortsOf(n)
            )),
            .. topology.Brokers.Select(b => new NodeFile(
                b.Name,
                b.BrokerName,
                b.Host,
                b.Role,
                b.Name + ".properties",
                b.Conf,
                b.ListenPort,
                PortsOf(b)
            )),
        ];

    private static List<NodePort> PortsOf(NameServerNode node) =>
        [
            .. NodeView.OfNameServer(node.Name, node.Host, node.Conf).Ports.Select(p =>
                p.Port == node.Port
                    ? new NodePort(p.Port, "clients and brokers", PeersOnly: false)
                    : new NodePort(p.Port, "controllers, brokers and admin tools", PeersOnly: true)),
        ];

    private static List<NodePort> PortsOf(BrokerNode node) =>
        [.. NodeView.OfBroker(node.Name, node.Host, node.Conf).Ports.Select(p => Describe(node, p.Key, p.What, p.Port))];

    private static NodePort Describe(BrokerNode node, string key, string what, int port)
    {
        if (port == node.ListenPort) return new(port, "clients, other brokers and admin tools", PeersOnly: false);
        if (port == node.ListenPort - 2) return new(port, "clients that use the VIP channel (listenPort - 2)", PeersOnly: false);
        var use = key == BrokerConf.DLegerPeers.Name ? "DLedger, between the group's nodes" : $"replication, {what}";
        return new(port, use, PeersOnly: true);
    }
}
