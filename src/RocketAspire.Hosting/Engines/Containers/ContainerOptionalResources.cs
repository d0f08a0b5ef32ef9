using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Containers;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Settings;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// The proxy and the dashboard of a cluster in containers. They start when the cluster is ready, and readiness doesn't wait for them.
/// </summary>
/// <param name="join">Gives a container its name and its place in the network, and adds it to the model.</param>
internal sealed class ContainerOptionalResources(
    IDistributedApplicationBuilder app, ContainerProgram program, ContainerSettings settings, StartFiles files,
    Func<IResourceBuilder<ContainerResource>, string, IResourceBuilder<IResourceWithEndpoints>> join)
{
    public const string Proxy = "proxy";
    public const string Dashboard = "dashboard";

    /// <summary>Apache's dashboard runs unless Aspire's is off, as it is in a test.</summary>
    public bool HasDashboard { get; } = settings.Dashboard ?? !HostKinds.OptionsOf(app).DisableDashboard;

    public Dictionary<string, IResource> Added { get; } = [];

    /// <summary>Why the dashboard can't have its port; null when it can.</summary>
    public static string? DashboardPortTaken() => PortCheck.WhyTaken(System.Net.IPAddress.Loopback, ApacheDashboard.Port) is { } reason
        ? $"dashboard: port {ApacheDashboard.Port} {reason}, and Apache's dashboard works only there; the cluster runs without it"
        : null;

    /// <param name="portTaken">Tells at the start why the dashboard can't have its port.</param>
    public void AddDashboard(RocketMQClusterResource cluster, Func<string?> portTaken)
    {
        if (!HasDashboard || Added.ContainsKey(Dashboard)) return;
        var container = app.CreateResourceBuilder(new ContainerResource($"{cluster.Name}-{Dashboard}"))
            .WithImage(settings.FullDashboardImage)
            .WithEnvironment(context =>
            {
                var (variables, nameServers) = (context.EnvironmentVariables, cluster.Topology!.NameServerList);
                variables["JAVA_OPTS"] = $"{NodeMemory.Of(settings.Heap).Options} -Drocketmq.namesrv.addr={nameServers}";
                variables[ApacheDashboard.NameServersVariable] = nameServers;
                if (cluster.ToolAccount is var (name, secret))
                    (variables[ApacheDashboard.KeyVariable], variables[ApacheDashboard.SecretVariable]) = (name, secret);
            })
            .WithEndpoint("http", static e =>
                (e.Port, e.TargetPort, e.UriScheme, e.IsProxied) = (ApacheDashboard.Port, ApacheDashboard.Port, "http", false));
        var dashboard = join(container, Dashboard).WithIconName("WindowDatabase").WithTypeLabel("RocketMQ dashboard")
            .WithParentRelationship(cluster).RefuseWhenTaken(cluster, portTaken).StartAfter(cluster);
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(dashboard.Resource, (_, token) => PullDashboardAsync(cluster, token));
        Added[Dashboard] = dashboard.Resource;
    }

    public void AddProxy(RocketMQClusterResource cluster, string image, int portOffset)
    {
        if (Added.ContainsKey(Proxy)) return;
        var port = ProxyFile.GrpcPort + portOffset;
        var container = app.CreateResourceBuilder(new ContainerResource($"{cluster.Name}-{Proxy}")).WithImage(image)
            .WithArgs(context => NodeEngine.AddAll(context.Args, files.Command("mqproxy", "-pc", ProxyFile.Name)))
            .WithContainerRuntimeArgs(context => NodeEngine.AddAll(context.Args, files.Options(cluster.DataPath, Proxy)))
            .WithEndpoint("grpc", e => (e.Port, e.TargetPort, e.UriScheme, e.IsProxied) = (port, port, "http", false));
        foreach (var (variable, value) in NodeMemory.Of(settings.Heap).Variables) container.WithEnvironment(variable, (string?)value);
        var proxy = join(container, Proxy).WithIconName("GlobeArrowForward").WithTypeLabel("RocketMQ proxy")
            // Only clients speak gRPC: in a browser the address leads to an error.
            .WithUrlForEndpoint("grpc", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithParentRelationship(cluster).StartAfter(cluster);
        (Added[Proxy], cluster.Proxy) = (proxy.Resource, new EndpointReference(proxy.Resource, "grpc"));
    }

    /// <summary>The pull comes after the cluster's start, so that only the dashboard waits for it or fails with it.</summary>
    private async Task PullDashboardAsync(RocketMQClusterResource cluster, CancellationToken cancellationToken)
    {
        try
        {
            await ContainerImage.Look(program, settings.FullDashboardImage).PullIfMissingAsync(program, Dashboard, cancellationToken)
                .ConfigureAwait(false);
            cluster.Notices.SayOfPart($"{Dashboard}: http://localhost:{ApacheDashboard.Port}");
        }
        catch (RocketMQSettingException e)
        {
            cluster.Notices.WarnOfPart(e.Message);
            throw;
        }
    }
}
