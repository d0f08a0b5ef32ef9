using System.Globalization;
using RocketAspire.Clusters.Engines;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Containers;
using static RocketAspire.Clusters.Settings.Yaml;

namespace RocketAspire.Production.Publishing.Compose;

internal sealed class ComposePublisher(Publication cluster)
{
    public const string FileName = "docker-compose.yml";
    public const string Prepare = "prepare";
    public const string Setup = "setup";
    public const string ProxyName = "proxy";
    public const string DashboardName = "dashboard";

    private const string Loopback = "127.0.0.1";
    private const string UsualStartPeriod = "60s";
    private const string StartPeriodAfterSlaves = "180s";

    private const string CarriedNote =
        "# Containers get their settings and scripts from the copies in carried/, so make your changes in the AppHost.\n";

    private readonly ClusterTopology _topology = cluster.Topology;
    private readonly PublishRequest _request = cluster.Request;
    private readonly IReadOnlyList<NodeFile> _nodes = cluster.Nodes;

    private int Proxy => ProxyFile.GrpcPort + cluster.ProxyOffset;

    private int Dashboard => ApacheDashboard.Port + cluster.ProxyOffset;

    private string Rocketmq => _request.Containers.FullImage;

    public static PublishedCluster Make(Publication cluster)
    {
        var (publisher, host) = (new ComposePublisher(cluster), cluster.Request.AdvertisedHost);
        return new PublishedCluster(
            [.. publisher.Files()],
            [
                .. cluster.Nodes.Select(n => $"{n.Name} ({n.Role}) on port {n.Port}"),
                .. ApacheDashboard.Summary(cluster, $"proxy for gRPC clients on {publisher.Proxy}",
                    $"Apache's dashboard on {publisher.Dashboard}"),
                cluster.Record.IsProjectPinned
                    ? $"volumes: {cluster.Record.Project}_NODE"
                    : $"volumes: {cluster.Record.Project}_NODE, after the folder; in a folder of another name, Compose starts an empty "
                        + "cluster unless you publish with --compose-project",
                host is null ? "ports are open only on 127.0.0.1" : "the nodes' ports are open on all addresses",
            ],
            RenewalNotes.Up(cluster, "docker compose -f {folder}/docker-compose.yml", ""))
        {
            NameServers = host is null ? cluster.Topology.NameServerList : publisher.Outside(host),
            KnownIn = host is null ? PublishTarget.Compose : null,
            Proxy = cluster.HasProxy ? $"{host ?? "proxy"}:{publisher.Proxy}" : null,
            ProxyRemoting = cluster.HasProxy && host is null ? $"proxy:{ProxyFile.RemotingPort + cluster.ProxyOffset}" : null,
        };
    }

    private bool IsCarried => cluster.Record.CarriesFiles;

    private IEnumerable<PublishedFile> CommonFiles => ContainerFiles.Of(cluster).Select(Script);

    private ServiceFiles PrepareFiles => new(Prepare, IsCarried, [.. cluster.TlsFiles()]);

    private ServiceFiles SetupFiles => new(Setup, IsCarried, [Script((SetupScript.Name, cluster.Setup!)), .. CommonFiles]);

    private ServiceFiles ProxyFiles => new(ProxyName, IsCarried,
    [
        new("conf/" + ProxyFile.Name, cluster.ProxySettings(cluster.ProxyOffset, ProductionSettings.MetricsPort)), .. CommonFiles,
        Script(ContainerFiles.ProxyScript),
    ]);

    private ServiceFiles DashboardFiles =>
        new(DashboardName, IsCarried, [.. CommonFiles.Where(static file => file.Path == ContainerFiles.HealthScript)]);

    private static PublishedFile Script((string Name, string Text) file) => new(file.Name, file.Text, IsExecutable: file.Text[1] == '!');

    // One folder for each node, because the linter takes a folder for a machine.
    private ServiceFiles FilesOf(NodeFile node) =>
        new(node.Name, IsCarried, [new($"conf/{node.Name}/{node.FileName}", StartGuard.SettingsOf(node, _topology)), .. CommonFiles]);

    private IEnumerable<PublishedFile> Files()
    {
        List<ServiceFiles> services = [.. _nodes.Select(FilesOf), PrepareFiles];
        if (cluster.HasProxy) services.Add(ProxyFiles);
        if (cluster.Setup is not null) services.Add(SetupFiles);
        if (_request.HasDashboard) services.Add(DashboardFiles);
        return services.SelectMany(static one => one.Published).Distinct().Prepend(new(FileName, Header() + Write(Document())));
    }

    private Dictionary<string, object> Document() => Map(
        ("name", cluster.Record.IsProjectPinned ? cluster.Record.Project : null),
        ("services", Map(
        [
            (Prepare, PrepareService()),
            .. _nodes.Select(n => (n.Name, (object?)Node(n))),
            (Setup, cluster.Setup is null ? null : SetupService()),
            (ProxyName, cluster.HasProxy ? ProxyService() : null),
            (DashboardName, _request.HasDashboard ? DashboardService() : null),
        ])),
        ("volumes", Volumes().ToDictionary(static name => name, static _ => (object)Map(), StringComparer.Ordinal)));

    private IEnumerable<string> Volumes() => _nodes.Select(static node => node.Name)
        .Concat(cluster.TlsFiles().Any() ? [PublishedTls.FolderName] : [])
        .Concat(ApacheDashboard.LoginOf(cluster) is null ? [] : [DashboardName]);

    /// <summary>A new volume and a private key belong to other users, so the images' user could not use them.</summary>
    private Dictionary<string, object> PrepareService()
    {
        const string Tls = PublishedTls.FolderName;
        var (chown, login) = ($"chown {RocketMQImages.UserId}:{RocketMQImages.UserId}", ApacheDashboard.LoginOf(cluster));
        var hasFiles = cluster.TlsFiles().Any();
        List<string> steps = [$"{chown} /volumes/*"];
        var source = IsCarried ? ContainerFiles.ConfigFolder : "/" + Tls;
        if (hasFiles) steps.AddRange($"cp {source}/* /volumes/{Tls}", $"{chown} /volumes/{Tls}/*");
        if (hasFiles && IsCarried) steps.Add($"chmod 600 /volumes/{Tls}/*");
        if (login is not null) steps.Add(ApacheDashboard.WriteUsers(cluster, "/volumes/" + DashboardName));
        return Map(
            ("image", Rocketmq),
            ("user", "0:0"),
            ("entrypoint", PrepareFiles.Start("sh", "-c", string.Join(" && ", steps))),
            ("env_file", PrepareFiles.EnvironmentPath),
            ("environment", login is var (_, secret) ? Map([.. Secrets([secret])]) : null),
            ("volumes", Volumes().Select(static name => $"{name}:/volumes/{name}")
                .Concat(hasFiles && !IsCarried ? [$"./{Tls}:/{Tls}:ro,z"] : []).ToArray()),
            ("network_mode", "none"),
            ("restart", "no"));
    }

    private Dictionary<string, object> Node(NodeFile node)
    {
        var memory = node.IsNameServer ? NodeMemory.OfOther(_request.Containers) : NodeMemory.OfBroker(_request.Containers);
        var files = FilesOf(node);
        var cpus = node.IsNameServer ? 1 : _request.BrokerCpus ?? 2;
        return Map(
        [
            ("image", Rocketmq),
            ("command", files.Start(Run(node.Launcher, "-c", node.FileName))),
            ("env_file", files.EnvironmentPath),
            ("environment", Map(
            [
                .. memory.Variables, .. Secrets(node.IsNameServer ? [] : cluster.NodeVariables), ("ROCKETMQ_PEERS", cluster.PeersOf(node)),
                // Compose replaces a container when a variable changes, but not when a mounted file does.
                (Publication.RevisionVariable, cluster.Record.Find(node.Name)!.Revision),
            ])),
            ("ports", node.Ports.Where(p => !p.PeersOnly).Select(p => ForClients(p.Port)).ToArray()),
            ("volumes", Mounts(files).Append($"{node.Name}:{ContainerFiles.VolumeFolder(node)}").ToArray()),
            ("depends_on", After(Prepare, _nodes.Where(other => other.IsNameServer && !node.IsNameServer))),
            // A broker flushes its log before it ends.
            ("stop_grace_period", "2m"),
            .. Running(files.Locate(ContainerFiles.Health(node)), memory, cpus, StartPeriodOf(node)),
        ]);
    }

    /// <summary>A new master starts after its slaves. A folder keeps its period, because Compose would replace the containers.</summary>
    private string StartPeriodOf(NodeFile node)
    {
        var hasSlaves = node.IsMaster && _nodes.Count(other => other.Group == node.Group) > 1;
        var hadLongPeriod = _request.Former.TextOf(FileName)?.Contains(StartPeriodAfterSlaves, StringComparison.Ordinal) == true;
        return hasSlaves && (_request.Former.Record is null || hadLongPeriod) ? StartPeriodAfterSlaves : UsualStartPeriod;
    }

    private Dictionary<string, object> SetupService() => Map(
        ("image", Rocketmq),
        ("command", SetupFiles.Start("sh", $"{ContainerFiles.ConfigFolder}/{SetupScript.Name}")),
        ("env_file", SetupFiles.EnvironmentPath),
        ("environment", Map([.. Secrets(cluster.Secrets.All.Select(static pair => pair.Name))])),
        ("volumes", Mounts(SetupFiles).ToArray()),
        ("depends_on", After(null, _nodes)),
        ("restart", "no"));

    private Dictionary<string, object> ProxyService() => Map(
    [
        ("image", Rocketmq),
        ("command",
            ProxyFiles.Start([.. ContainerFiles.ProxyCommand, "mqproxy", "-pc", $"{ContainerFiles.ConfigFolder}/{ProxyFile.Name}"])),
        ("env_file", ProxyFiles.EnvironmentPath),
        ("environment", Map(
        [
            .. NodeMemory.OfProxy(_request.Containers).Variables, .. Secrets(cluster.NodeVariables),
            (Publication.RevisionVariable, cluster.Record.ProxyRevision),
        ])),
        ("ports", new[] { ForClients(Proxy) }),
        ("volumes", Mounts(ProxyFiles).ToArray()),
        ("depends_on", After(cluster.Setup is null ? null : Setup, _nodes)),
        .. Running(ProxyFiles.Locate(ContainerFiles.ProxyHealth(cluster, Proxy)), NodeMemory.OfProxy(_request.Containers),
            cpus: Math.Min(2, _request.BrokerCpus ?? 2)),
    ]);

    private Dictionary<string, object> DashboardService()
    {
        var memory = NodeMemory.OfOther(_request.Containers);
        return Map(
        [
            ("image", _request.Containers.FullDashboardImage),
            ("env_file", DashboardFiles.EnvironmentPath),
            ("environment", Map(
            [
                ("JAVA_OPTS", $"{memory.Options} -Drocketmq.namesrv.addr={_topology.NameServerList}"),
                (ApacheDashboard.NameServersVariable, _topology.NameServerList),
                .. ApacheDashboard.AccountOf(cluster).Select(static pair => (pair.Variable, (object?)FromFile(pair.Secret))),
                .. ApacheDashboard.Settings(cluster),
            ])),
            // The dashboard can delete topics, and its pages are not encrypted.
            ("ports", new[] { OnLoopback(Dashboard, ApacheDashboard.Port) }),
            ("volumes", DashboardFiles.Mounts
                .Concat(ApacheDashboard.LoginOf(cluster) is null ? [] : [$"{DashboardName}:{ApacheDashboard.DataFolder}"]).ToArray()),
            // `up --wait` takes the end of a service for a failure, unless another service waits for that end.
            ("depends_on", After(cluster.Setup is null ? null : Setup, _nodes.Where(static node => node.IsNameServer))),
            // The image starts with its own command, so the check unpacks its script.
            .. Running(DashboardFiles.Start(ContainerFiles.Health("http", ApacheDashboard.Port)), memory, cpus: 1),
        ]);
    }

    private static string[] Run(string launcher, string option, string file) =>
        ["sh", $"{ContainerFiles.ConfigFolder}/{ContainerFiles.RunScript}", launcher, option, $"{ContainerFiles.ConfigFolder}/{file}"];

    private static (string, object?)[] Running(string[] health, NodeMemory memory, int cpus, string startPeriod = UsualStartPeriod) =>
    [
        ("healthcheck", HealthCheck(health, startPeriod)),
        ("restart", "unless-stopped"),
        ("mem_limit", $"{memory.LimitMegabytes}m"),
        ("cpus", cpus),
        // Docker's default keeps a log without a limit.
        ("logging", Map(("driver", "json-file"), ("options", Map(("max-size", "100m"))))),
    ];

    private static IEnumerable<(string, object?)> Secrets(IEnumerable<string> names) =>
        names.Select(static name => (name, (object?)FromFile(name)));

    private static string FromFile(string secret) => $"${{{secret}:?is missing in .env}}";

    private static Dictionary<string, object> After(string? completed, IEnumerable<NodeFile> healthy) => Map(
    [
        (completed ?? "", completed is null ? null : Map(("condition", "service_completed_successfully"))),
        .. healthy.Select(static node => (node.Name, (object?)Map(("condition", "service_healthy")))),
    ]);

    private IEnumerable<string> Mounts(ServiceFiles files) =>
        files.Mounts.Concat(cluster.TlsFiles().Any() ? [$"{PublishedTls.FolderName}:{PublishedTls.Folder}:ro"] : []);

    // With --host on all addresses, because a router or a cloud may translate the given one, which the machine then can't bind.
    private string ForClients(int port) =>
        _request.AdvertisedHost is null ? OnLoopback(port, port) : string.Create(CultureInfo.InvariantCulture, $"{port}:{port}");

    private static string OnLoopback(int host, int container) =>
        string.Create(CultureInfo.InvariantCulture, $"{Loopback}:{host}:{container}");

    private static Dictionary<string, object> HealthCheck(string[] command, string startPeriod) => Map(
        ("test", (string[])["CMD", .. command]),
        ("interval", "5s"),
        ("timeout", "5s"),
        ("retries", 12),
        ("start_period", startPeriod));

    private string Header() =>
        $"""
        # {_topology.ClusterName}: RocketMQ ({Rocketmq}) in containers of one machine.
        #
        #   {RenewalNotes.Up(cluster, "docker compose", "").Replace(", ", "\n#   ", StringComparison.Ordinal)}
        #   docker compose logs -f
        #   rocketmq restart .                 (after a later publish: up would restart all changed nodes at once)
        #   rocketmq verify .
        #   docker compose down                (with -v the data goes too)
        #
        # With podman-compose, the first command is: podman-compose up -d
        # Name servers: {_topology.NameServerList} for containers of the same network,
        # {Outside(_request.AdvertisedHost ?? Loopback)} {(_request.AdvertisedHost is null ? "for this machine." : "for clients outside.")}
        # {string.Join("\n# ", OtherPorts())}
        #
        {(_request.AdvertisedHost is { } host ? Advertised(host) : NotAdvertised)}
        #
        # Health checks ask each node something in its own protocol, without a JVM: see health.sh.

        """.ReplaceLineEndings("\n") + (IsCarried ? CarriedNote : "");

    private IEnumerable<string> OtherPorts()
    {
        yield return "Prometheus finds the metrics of RocketMQ 5 on the same network, at port 5557 of each broker and of the proxy.";
        if (cluster.HasProxy) yield return $"gRPC clients: {_request.AdvertisedHost ?? Loopback}, port {Proxy}.";
        if (!_request.HasDashboard) yield break;
        yield return $"Dashboard: port {Dashboard}, only on 127.0.0.1.";
        yield return $"Its pages work only at http://localhost:8082; for another port or machine: ssh -L 8082:127.0.0.1:{Dashboard} HOST";
    }

    private string Outside(string host) =>
        string.Join(';', _topology.NameServers.Select(n => string.Create(CultureInfo.InvariantCulture, $"{host}:{n.Port}")));

    private static string Advertised(string host) => $"""
        # A RocketMQ client connects to the address that the brokers tell it (brokerIP1): {host}, which must reach this machine
        # from clients and from the containers; the ports are the same inside and outside. Replication between the containers goes
        # by their own addresses (brokerIP2).
        # Name servers, brokers and the proxy are open on all addresses of this machine, and Docker's ports bypass firewalls such as
        # ufw: allow only your clients in the network's firewall.
        """;

    private const string NotAdvertised = """
        # A RocketMQ client connects to the addresses that the brokers tell it (brokerIP1): the containers' own, which run-node.sh
        # finds when they start. Other containers of the same network reach them, and on Linux this machine itself does (with
        # root's Docker or Podman). For clients anywhere else, Docker Desktop and rootless Podman among them, publish again with
        # --host and an address of this machine that clients and containers reach. Without it, ports are open only on 127.0.0.1.
        """;
}
