using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Containers;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// The containers of a cluster: name servers, brokers with their config mount, Apache's dashboard and the proxy. Callbacks run when a
/// container starts, so they see the finished plan.
/// </summary>
/// <param name="files">Writes each node's settings into the folder that its container mounts.</param>
/// <param name="runner">Gives a container its name and its network, and adds it to the model.</param>
internal sealed class ClusterContainers(
    IDistributedApplicationBuilder app, ContainerSettings settings, ContainerImage image, StartFiles files, ContainerRunner runner)
{
    public const string Proxy = "proxy";
    public const string Dashboard = "dashboard";

    private readonly Dictionary<string, IResourceBuilder<RocketMQContainerResource>> _nodes = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Apache's dashboard runs unless Aspire's is off, as it is in a test.</summary>
    public bool HasDashboard { get; } = settings.Dashboard ?? !HostKinds.OptionsOf(app).DisableDashboard;

    /// <summary>Proxy and dashboard. They start when the cluster is ready, and readiness doesn't wait for them.</summary>
    public Dictionary<string, IResource> Optional { get; } = [];

    /// <summary>A broker runs <c>mqbroker -c /etc/rocketmq/broker-a.conf</c> through the start script of published containers.</summary>
    public IResourceBuilder<IRocketMQNode> AddNode(string name, Func<PlannedNode> plan)
    {
        var (launcher, memory) = plan().Broker is { } broker
            ? ("mqbroker", NodeMemory.OfBroker(settings.HeapOf(broker.IsDLedger)))
            : ("mqnamesrv", NodeMemory.Of(settings.HeapOf(isDLedger: false)));
        var node = plan().Name;
        var container = app.CreateResourceBuilder(new RocketMQContainerResource(name, plan().Identity))
            .WithImage(image.Name)
            .WithArgs(context => NodeEngine.AddAll(context.Args, files.Command(launcher, "-c", StartFiles.FileOf(node))))
            .WithArgs(context => NodeEngine.AddAll(context.Args, plan().LeaderArguments))
            .WithContainerRuntimeArgs(context => NodeEngine.AddAll(context.Args, ConfigOptions(files, plan().DataPath, node)));
        // Our own engine has no JVM.
        if (!image.IsOurs) SetMemory(container, memory);
        _nodes[node] = container;
        return runner.AddNode(container, plan);
    }

    /// <summary>
    /// The options that give a container its settings: the config mount, and a private environment file with the secrets. They aren't a
    /// <c>WithBindMount</c>, because only the start finds out whether the engine sees the folder.
    /// </summary>
    public static List<string> ConfigOptions(StartFiles files, string dataPath, string node)
    {
        List<string> options = [.. StartFiles.MountOptions];
        // Without the mount, the environment file also carries the settings.
        if (files.AreMounted) options.AddRange(ConfigMount(StartFiles.FolderOf(dataPath, node)));
        if (files.RunsAsOwner) options.AddRange(StartFiles.AsRoot);
        options.AddRange(["--env-file", StartFiles.EnvironmentOf(dataPath, node)]);
        return options;
    }

    /// <summary>
    /// Mounts <c>DATA/broker-a/container</c> read-only at <c>/etc/rocketmq</c>. Unlike <c>--volume</c>, this form takes a drive letter,
    /// and creates no missing folder on a remote machine.
    /// </summary>
    public static string[] ConfigMount(string folder) =>
        ["--mount", $"type=bind,source={folder},target={ContainerFiles.ConfigFolder},readonly"];

    /// <summary>Mounts the node's store. A later call replaces the mount, because the store moves with the data folder.</summary>
    /// <param name="volume">Null for a store in the data folder.</param>
    public void MountStore(PlannedNode plan, string? volume)
    {
        var container = _nodes[plan.Name];
        var isNameServer = plan.Broker is null;
        var target = isNameServer ? ContainerPlacement.NameServerFolder : ContainerPlacement.Home + "/store";
        var earlier = container.Resource.Annotations.OfType<ContainerMountAnnotation>().Where(mount => mount.Target == target).ToList();
        foreach (var mount in earlier) container.Resource.Annotations.Remove(mount);

        if (volume is not null) container.WithVolume(volume, target);
        else container.WithBindMount(ContainerStores.FolderOf(plan.DataPath, plan.Name, isNameServer), target);
    }

    /// <param name="portTaken">Tells at the start why the dashboard can't have its port.</param>
    public void AddDashboard(RocketMQClusterResource cluster, Func<string?> portTaken)
    {
        if (!HasDashboard || Optional.ContainsKey(Dashboard)) return;
        var container = app.CreateResourceBuilder(new ContainerResource($"{cluster.Name}-{Dashboard}"))
            .WithImage(settings.FullDashboardImage)
            .WithEnvironment(context => ConnectDashboard(context.EnvironmentVariables, cluster))
            .WithEndpoint("http", static endpoint => endpoint.ListenAt("http", ApacheDashboard.Port));
        // The dashboard has no login, and would listen on all addresses of this machine.
        if (runner.IsOnHostNetwork) container.WithEnvironment("SERVER_ADDRESS", RocketMQSettings.Loopback);

        var dashboard = runner.AddOptional(container, Dashboard)
            .WithIconName("WindowDatabase")
            .WithTypeLabel("RocketMQ dashboard")
            .WithParentRelationship(cluster)
            .RefuseWhenTaken(cluster, portTaken)
            .StartAfter(cluster);
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(dashboard.Resource, (_, token) => PullDashboardAsync(cluster, token));
        Optional[Dashboard] = dashboard.Resource;
    }

    public void AddProxy(RocketMQClusterResource cluster, int portOffset)
    {
        if (Optional.ContainsKey(Proxy)) return;
        var container = app.CreateResourceBuilder(new ContainerResource($"{cluster.Name}-{Proxy}"))
            .WithImage(image.Name)
            .WithArgs(context => NodeEngine.AddAll(context.Args, files.Command("mqproxy", "-pc", ProxyFile.Name)))
            .WithContainerRuntimeArgs(context => NodeEngine.AddAll(context.Args, ConfigOptions(files, cluster.DataPath, Proxy)))
            .WithEndpoint("grpc", endpoint => endpoint.ListenAt("http", ProxyFile.GrpcPort + portOffset));
        SetMemory(container, NodeMemory.Of(settings.Heap));

        var proxy = runner.AddOptional(container, Proxy)
            .WithIconName("GlobeArrowForward")
            .WithTypeLabel("RocketMQ proxy")
            // Only clients speak gRPC: in a browser the address leads to an error.
            .WithUrlForEndpoint("grpc", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithParentRelationship(cluster)
            .StartAfter(cluster);
        Optional[Proxy] = proxy.Resource;
        cluster.Proxy = new EndpointReference(proxy.Resource, "grpc");
    }

    private static void SetMemory(IResourceBuilder<ContainerResource> container, NodeMemory memory)
    {
        foreach (var (variable, value) in memory.Variables) container.WithEnvironment(variable, (string?)value);
    }

    private void ConnectDashboard(Dictionary<string, object> variables, RocketMQClusterResource cluster)
    {
        var nameServers = cluster.Topology!.NameServerList;
        variables["JAVA_OPTS"] = $"{NodeMemory.Of(settings.Heap).Options} -Drocketmq.namesrv.addr={nameServers}";
        variables[ApacheDashboard.NameServersVariable] = nameServers;
        if (cluster.ToolAccount is not var (name, secret)) return;
        variables[ApacheDashboard.KeyVariable] = name;
        variables[ApacheDashboard.SecretVariable] = secret;
    }

    /// <summary>The pull comes after the cluster's start, so that only the dashboard waits for it or fails with it.</summary>
    private async Task PullDashboardAsync(RocketMQClusterResource cluster, CancellationToken cancellationToken)
    {
        try
        {
            var dashboard = ContainerImage.Look(runner.Program, settings.FullDashboardImage);
            await dashboard.PullIfMissingAsync(runner.Program, Dashboard, cancellationToken).ConfigureAwait(false);
            cluster.Notices.SayOfPart($"{Dashboard}: http://localhost:{ApacheDashboard.Port}");
        }
        catch (RocketMQSettingException e)
        {
            cluster.Notices.WarnOfPart(e.Message);
            throw;
        }
    }
}
