using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Production.Publishing.Records;
using static RocketAspire.Clusters.Settings.Yaml;
using static RocketAspire.Production.Publishing.Kubernetes.PodParts;

namespace RocketAspire.Production.Publishing.Kubernetes;

/// <summary>Writes a cluster for Kubernetes: one file for each part, and a kustomization that lists them.</summary>
internal sealed class KubernetesPublisher(Publication publication)
{
    public const string Proxy = "proxy";
    public const string Dashboard = "dashboard";
    public const string Scripts = "rocketmq-scripts";

    private const string SharedMachinesRisk =
        "--shared-machines: the replicas of a group may run on one machine, so the loss of that machine can lose their messages";

    private static readonly (string, string) ConfigMount = (Volume, ContainerFiles.ConfigFolder);

    private static readonly (string, object?) PodName = ("POD_NAME", Field("metadata.name"));

    private readonly ClusterTopology _topology = publication.Topology;
    private readonly string _cluster = publication.Topology.ClusterName;
    private readonly ContainerSettings _containers = publication.Request.Containers;
    private readonly IReadOnlyList<NodeFile> _nodes = publication.Nodes;

    public static PublishedCluster Make(Publication cluster)
    {
        var (publisher, topology, request) = (new KubernetesPublisher(cluster), cluster.Topology, cluster.Request);
        var groups = cluster.Nodes.Where(n => !n.IsNameServer).GroupBy(n => n.Group!, StringComparer.Ordinal).ToList();
        List<(string Name, Dictionary<string, object>[] Documents)> parts =
        [
            (Scripts, [ConfigMap(topology.ClusterName, Scripts, ContainerFiles.Of(cluster))]),
            (NetworkRules.Name, [NetworkRules.Of(cluster)]),
            (KubernetesPlacement.NameServers, publisher.NameServers()),
            .. groups.Select(g => (g.Key, publisher.Group(g.Key, [.. g]))),
        ];
        var setup = cluster.Setup is { } script ? new SetupJob(cluster, script) : null;
        if (setup is not null) parts.Add((SetupJob.Name, setup.OfFolder()));
        if (cluster.HasProxy) parts.Add((Proxy, publisher.ProxyParts()));
        if (request.HasDashboard) parts.Add((Dashboard, publisher.DashboardParts()));
        return new PublishedCluster(
            [
                new PublishedFile("README.md", KubernetesReadme.Write(cluster, groups)),
                new PublishedFile("kustomization.yaml", Write(Kustomization(cluster, parts.Select(static part => part.Name)))),
                .. parts.Select(p => new PublishedFile(p.Name + ".yaml", string.Join("---\n", p.Documents.Select(Write)))),
                .. cluster.TlsFiles(),
            ],
            [
                $"{KubernetesPlacement.NameServers}: {topology.NameServers.Length} name servers",
                .. groups.Select(g => $"{g.Key}: {string.Join(", ", g.Select(n => $"{PodOf(n.Host)} ({n.Role})"))}"),
                .. ApacheDashboard.Summary(cluster, $"{Proxy} for gRPC clients on {ProxyFile.GrpcPort}",
                    $"{Dashboard} on {ApacheDashboard.Port}"),
                $"clients in another namespace need: kubectl label namespace NAME {NetworkRules.LabelOf(request.Namespace)}=true",
                .. request.ProxyAddress is { } host
                    ? [$"clients outside: {host}:{ProxyFile.GrpcPort} (gRPC) and {host}:{ProxyFile.RemotingPort}, at a load balancer"]
                    : Array.Empty<string>(),
            ],
            $"read {{folder}}/README.md, then kubectl apply -n {request.Namespace} -k {{folder}}")
        {
            NameServers = string.Join(';', topology.NameServers.Select(n => $"{n.Host}.{request.Namespace}:{n.Port}")),
            SetupJob = setup,
            Notes = request.SharesMachines && groups.Exists(static group => group.Count() > 1) ? [SharedMachinesRisk] : [],
            KnownIn = PublishTarget.Kubernetes,
            Proxy = cluster.HasProxy ? $"{Proxy}.{request.Namespace}:{ProxyFile.GrpcPort}" : null,
            ProxyRemoting = cluster.HasProxy ? $"{Proxy}.{request.Namespace}:{ProxyFile.RemotingPort}" : null,
        };
    }

    /// <summary>A node's host is its pod's name and its service's.</summary>
    internal static string PodOf(string host) => host[..host.IndexOf('.', StringComparison.Ordinal)];

    private static Dictionary<string, object> Kustomization(Publication cluster, IEnumerable<string> parts)
    {
        (string Name, string Kind, string[] Files)[] secrets =
        [
            (SecretName, "envs", cluster.Secrets.All.Count == 0 ? [] : [PublishedSecrets.FileName(PublishTarget.Kubernetes)]),
            (TlsSecretName, "files", [.. cluster.TlsFiles().Select(static file => file.Path)]),
        ];
        // With a new name, each new secret would change all pods.
        var generated = secrets.Where(static one => one.Files.Length > 0)
            .Select(static one => Map(("name", one.Name), (one.Kind, one.Files), ("options", Map(("disableNameSuffixHash", true)))))
                .ToArray();
        return Map(
            ("apiVersion", "kustomize.config.k8s.io/v1beta1"),
            ("kind", "Kustomization"),
            ("resources", parts.Select(static part => part + ".yaml").ToArray()),
            ("secretGenerator", generated.Length == 0 ? null : generated));
    }

    private Dictionary<string, object>[] NameServers()
    {
        const string Name = KubernetesPlacement.NameServers;
        var servers = _nodes.Where(n => n.IsNameServer).ToList();
        // Each controller needs its own settings file. Name servers without a controller share one.
        var hasControllers = servers[0].Ports.Count > 1;
        (string, int)[] ports =
            [("remoting", servers[0].Port), .. servers[0].Ports.Where(static p => p.PeersOnly).Select(static p => ("controller", p.Port))];
        var (memory, recorded) = (NodeMemory.OfOther(_containers), publication.Record.Find(servers[0].Name)!);
        var container = Container(
            Name,
            _containers.FullImage,
            ["mqnamesrv", "-c", $"{ContainerFiles.ConfigFolder}/{(hasControllers ? "$(POD_NAME)" : Name)}.conf"],
            [hasControllers ? PodName : default, .. memory.Variables, (Publication.RevisionVariable, recorded.Revision)],
            ports,
            Startup(Exec(ContainerFiles.Health(servers[0]))),
            Probe(Exec(ContainerFiles.Health(servers[0]))),
            $"{memory.LimitMegabytes}Mi",
            "1",
            ConfigMount,
            (Data, ContainerFiles.NameServerFolder)
        );
        return
        [
            ConfigMap(
                _cluster,
                Name,
                hasControllers ? servers.Select(n => (PodOf(n.Host) + ".conf", n.Conf.Write()))
                    : [(Name + ".conf", servers[0].Conf.Write())]
            ),
            Service(_cluster, Name, isHeadless: true, ports),
            StatefulSet(
                Name,
                servers.Count,
                Template(publication, Name, container, 30, [Name, Scripts], mustSpread: false),
                recorded
            ),
            Disruption(_cluster, Name),
        ];
    }

    private Dictionary<string, object>[] Group(string name, List<NodeFile> nodes)
    {
        var first = nodes[0];
        if (nodes.Find(n => !n.Ports.SequenceEqual(first.Ports)) is { } other)
        {
            throw new RocketMQSettingException(
                $"listenPort of {other.Name}: the pods of {name} are of one set and need the ports of {first.Name}"
            );
        }
        (string, int)[] ports =
        [
            ("remoting", first.Port),
            ("vip", first.Port - 2),
            .. first
                .Ports.Where(p => p.PeersOnly)
                .Select(p => (_topology.Brokers.First(b => b.BrokerName == name).Settings.HasPeers ? "dledger" : "ha", p.Port)),
            .. first.MetricsPort is { } metrics ? [("metrics", metrics)] : Array.Empty<(string, int)>(),
        ];
        var (memory, recorded) = (NodeMemory.OfBroker(_containers), publication.Record.Find(first.Name)!);
        var container = Container(
            "broker",
            _containers.FullImage,
            ["mqbroker", "-c", $"{ContainerFiles.ConfigFolder}/$(POD_NAME).properties"],
            [
                PodName, ("POD_IP", Field("status.podIP")), .. memory.Variables, .. FromSecret(publication.Secrets.OfNodes),
                ("ROCKETMQ_PEERS", publication.PeersOf(first)), (Publication.RevisionVariable, recorded.Revision),
            ],
            ports,
            BrokerStartup(Exec(ContainerFiles.Health(first))),
            Probe(Exec(ContainerFiles.Health(first))),
            $"{memory.LimitMegabytes}Mi",
            $"{publication.Request.BrokerCpus ?? 2}",
            ConfigMount,
            (Data, ContainerFiles.StoreFolder)
        );
        if (publication.Request.BrokerCpus is { } cpus)
            container["resources"] = Resources($"{memory.LimitMegabytes}Mi", $"{cpus}", $"{cpus}");
        // A variable for each account would restart all groups at once when a service is added.
        if (publication.Rules is not null) container["envFrom"] = new[] { Map(("secretRef", Map(("name", SecretName)))) };
        var mustSpread = nodes.Count > 1 && !publication.Request.SharesMachines;
        return
        [
            ConfigMap(_cluster, name, nodes.Select(n => (PodOf(n.Host) + ".properties", StartGuard.SettingsOf(n, _topology)))),
            Service(_cluster, name, isHeadless: true, ports),
            // A broker flushes its log before it ends.
            StatefulSet(
                name,
                nodes.Count,
                Template(publication, name, container, 120, [name, Scripts], mustSpread, first.MetricsPort),
                recorded
            ),
            .. BudgetOf(name),
        ];
    }

    /// <summary>
    /// A group without an election takes no messages while one of its pods is gone. Such groups share one budget, so that a drain leaves
    /// the others whole. It keeps its name, because <c>kubectl apply</c> would leave the former one, and two budgets block each eviction.
    /// </summary>
    private Dictionary<string, object>[] BudgetOf(string group)
    {
        string[] fixedGroups = [.. _topology.Brokers.Where(static b => !b.HasElectedMaster).Select(static b => b.BrokerName).Distinct()];
        var carrier = fixedGroups.FirstOrDefault(HadBudget) ?? fixedGroups.FirstOrDefault();
        return !fixedGroups.Contains(group) ? [Disruption(_cluster, group)]
            : group == carrier ? [Disruption(_cluster, group, fixedGroups)]
            : [];

        bool HadBudget(string name) =>
            publication.Request.Former.TextOf(name + ".yaml")?.Contains("kind: PodDisruptionBudget", StringComparison.Ordinal) == true;
    }

    private Dictionary<string, object>[] ProxyParts()
    {
        (string, int)[] ports =
            [("grpc", ProxyFile.GrpcPort), ("remoting", ProxyFile.RemotingPort), ("metrics", ProductionSettings.MetricsPort)];
        var (health, memory) = (Exec(ContainerFiles.ProxyHealth(publication, ProxyFile.GrpcPort)), NodeMemory.OfProxy(_containers));
        var container = Container(
            Proxy,
            _containers.FullImage,
            ["mqproxy", "-pc", $"{ContainerFiles.ConfigFolder}/{ProxyFile.Name}"],
            [.. memory.Variables, .. FromSecret(publication.NodeVariables),
                (Publication.RevisionVariable, publication.Record.ProxyRevision)],
            ports,
            Startup(health),
            Probe(health),
            $"{memory.LimitMegabytes}Mi",
            "2",
            ConfigMount
        );
        container["command"] = ContainerFiles.ProxyCommand;
        var settings = publication.ProxySettings(0, ProductionSettings.MetricsPort);
        var isOutside = publication.Request.ProxyAddress is not null;
        // The metrics need no account, so they stay inside.
        var service = Service(_cluster, Proxy, isHeadless: false, isOutside ? ports[..^1] : ports);
        if (isOutside) ((Dictionary<string, object>)service["spec"])["type"] = "LoadBalancer";
        return
        [
            ConfigMap(_cluster, Proxy, [(ProxyFile.Name, settings), ContainerFiles.ProxyScript]),
            service,
            Deployment(
                Proxy, 2, Template(publication, Proxy, container, 60, [Proxy, Scripts], mustSpread: false, ProductionSettings.MetricsPort)),
            Disruption(_cluster, Proxy),
        ];
    }

    private Dictionary<string, object>[] DashboardParts()
    {
        (string, int)[] ports = [("http", ApacheDashboard.Port)];
        var memory = NodeMemory.OfOther(_containers);
        (string, object?) check = ("httpGet", Map(("path", "/"), ("port", "http")));
        var container = Container(
            Dashboard, _containers.FullDashboardImage, null,
            [
                // The dashboard's image has no user with this id, so Java finds no home folder for its logs.
                ("JAVA_OPTS", $"{memory.Options} -Duser.home=/tmp -Drocketmq.namesrv.addr={_topology.NameServerList}"),
                (ApacheDashboard.NameServersVariable, _topology.NameServerList),
                .. ApacheDashboard.AccountOf(publication).Select(static pair => FromSecret(pair.Variable, pair.Secret)),
                .. ApacheDashboard.Settings(publication),
                (Publication.RevisionVariable, publication.Secrets.Nodes is null ? null : $"s{publication.Record.SecretsRevision}"),
            ],
            ports, Startup(check), Probe(check), $"{memory.LimitMegabytes}Mi", "1",
            ApacheDashboard.LoginOf(publication) is null ? [] : [(Data, ApacheDashboard.DataFolder)]);
        var template = Template(publication, Dashboard, container, 30, [], mustSpread: false);
        if (ApacheDashboard.LoginOf(publication) is var (_, secret))
        {
            var users = Container(
                "users", _containers.FullImage, null, [.. FromSecret([secret])], [], null, null, "64Mi", "1",
                    (Data, ApacheDashboard.DataFolder));
            users["command"] = new[] { "sh", "-c", ApacheDashboard.WriteUsers(publication, ApacheDashboard.DataFolder) };
            var spec = (Dictionary<string, object>)template["spec"];
            (spec["initContainers"], spec["volumes"]) = (new[] { users }, new[] { Map(("name", Data), ("emptyDir", Map())) });
        }

        return [Service(_cluster, Dashboard, isHeadless: false, ports), Deployment(Dashboard, 1, template)];
    }

    private static Dictionary<string, object> Field(string path) => Map(("fieldRef", Map(("fieldPath", path))));

    private Dictionary<string, object> StatefulSet(string name, int replicas, Dictionary<string, object> template, RecordedNode recorded)
    {
        var claim = Map(
            ("accessModes", new[] { "ReadWriteOnce" }),
            ("resources", Map(("requests", Map(("storage", recorded.ClaimSize))))),
            ("storageClassName", recorded.ClaimClass));
        return Manifest("apps/v1", "StatefulSet", Metadata(_cluster, name),
            ("serviceName", name),
            ("replicas", replicas),
            // Pods start in parallel, because the first node of a group isn't ready alone.
            ("podManagementPolicy", "Parallel"),
            // Kubernetes would update all sets at once, and knows neither leaders nor lag. rocketmq restart deletes the pods.
            ("updateStrategy", Map(("type", "OnDelete"))),
            ("selector", Selector(_cluster, name)),
            ("template", template),
            ("volumeClaimTemplates", new[] { Map(("metadata", Map(("name", Data))), ("spec", claim)) }));
    }

    private Dictionary<string, object> Deployment(string name, int replicas, Dictionary<string, object> template) =>
        Manifest("apps/v1", "Deployment", Metadata(_cluster, name),
            ("replicas", replicas),
            ("selector", Selector(_cluster, name)),
            ("template", template));
}
