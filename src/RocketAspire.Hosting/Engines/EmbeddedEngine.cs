using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing;

namespace RocketAspire.Hosting.Engines;

internal sealed class EmbeddedEngine : NodeEngine
{
    private readonly string? _assembly;
    private readonly string? _executable;
    private readonly FaultSockets _sockets;
    private RocketMQSettings _settings;
    private IResourceBuilder<ExecutableResource>? _proxy;

    private bool SendsTelemetry => _settings.Telemetry ?? (_settings.Sample || _settings.TracesHousekeeping);

    private string BindAddress => Placement(0, "").BindAddress ?? "0.0.0.0";

    public EmbeddedEngine(IDistributedApplicationBuilder app, RocketMQSettings settings)
        : base(app)
    {
        _settings = settings;
        _sockets = new FaultSockets(app);
        _assembly = CarriedProgram.Find(app, CarriedProgram.Server);
        // The built executable, because `dotnet run` would delay the start.
        var executable = _assembly is null ? null : Path.ChangeExtension(_assembly, SystemProcesses.Current.ProgramExtension);
        _executable = File.Exists(executable) ? executable : null;
    }

    public override bool RecoversEmptyMasters => true;

    public override Placement Placement(int portOffset, string dataPath) =>
        new EmbeddedPlacement(
            _settings.Host ?? RocketMQSettings.Loopback, portOffset, dataPath, hasProxy: !_settings.WithoutProxy, _settings.BehaveLike)
        {
            RepairsOffsets = _settings.Containers.OffsetsRepair != false,
        };

    public override bool TriesOffsetsRepair(ClusterTopology topology) =>
        _settings is { Containers.OffsetsRepair: not false, BehaveLike: { } imitated }
        && OffsetsRepair.Fits(topology, imitated.Release);

    public override Task PrepareAsync(ClusterTopology topology, string dataPath, CancellationToken cancellationToken)
    {
        if (_assembly is null)
        {
            throw RocketMQSettingException.OfMachine(
                "the AppHost doesn't know RocketAspire.Server: import build/RocketAspire.AppHost.targets into its project");
        }
        if (_executable is null && !File.Exists(_assembly))
        {
            throw RocketMQSettingException.OfMachine($"RocketAspire.Server isn't built: there is no {_assembly}");
        }
        return _settings is { BehaveLike: { HasProxy: false } release, WithoutProxy: false, Doctor: false }
            ? Terminal.Out.WriteLineAsync($"no proxy for clients of RocketMQ 5: it needs pop, which RocketMQ {release} doesn't have")
            : Task.CompletedTask;
    }

    public override EndpointReference? OpenProxyRemoting(ProxyPlace place, int port) =>
        _proxy is null ? null : ProxyRemotingPort.Add(_proxy, place, port);

    public override void AvoidTakenPorts(RocketMQClusterResource cluster)
    {
        if (_proxy is null || !App.Resources.Contains(_proxy.Resource)) return;
        if (ProxyRemotingPort.MoveIfTaken(_proxy.Resource, App.Resources, BindAddress) is { } moved) cluster.Notices.SayOfPart(moved);
    }

    protected override IEnumerable<IResource> OptionalResources => _proxy is null ? [] : [_proxy.Resource];

    protected override bool TryAdopt(RocketMQSettings settings, string? distributionHome)
    {
        if (settings.Engine != ClusterEngine.Embedded) return false;
        _settings = settings;
        return true;
    }

    protected override IResourceBuilder<IRocketMQNode> Add(string name, Func<PlannedNode> plan)
    {
        var node = App.AddResource(new RocketMQProcessResource(name, plan().Identity, _executable ?? "dotnet", plan().DataPath))
            .WithArgs(context => AddAll(context.Args, NodeArguments(plan())));
        return SendsTelemetry ? node.WithOtlpExporter() : node;
    }

    protected override IEnumerable<NodeCommand> CommandsOf(IRocketMQNode node, IReadOnlyList<(string Node, string Peer)> others)
    {
        var ofProcess = new ProcessCommands(node).All();
        return node.IsNameServer ? ofProcess : ofProcess.Concat(new BrokerFaultCommands(node, others).All());
    }

    protected override NodeFaults? FaultsOf(string name, PlannedNode plan)
    {
        if (plan.Broker is not { } broker) return null;
        // The process runs in the data folder, so a relative path of the store counts from there.
        var store = Path.GetFullPath(broker.StoreDirectory, plan.DataPath);
        if (_sockets.PathFor(name, store) is not { } socket) return null;
        return new(name, socket, isPaused: () => plan.Identity.Cluster.NodeStates.Of(name).IsPaused);
    }

    /// <summary>Its ports stay when the plan changes; what else it is told is read from the plan when it starts.</summary>
    protected override void AddOptionalResources(IResourceBuilder<RocketMQClusterResource> cluster, ClusterTopology topology)
    {
        if (topology.Proxy is not { } place)
        {
            if (_proxy is not null) App.Resources.Remove(_proxy.Resource);
            (_proxy, cluster.Resource.Proxy, cluster.Resource.ProxyRemoting) = (null, null, null);
            return;
        }

        _proxy ??= AddProxy(cluster.Resource, place);
        cluster.Resource.Proxy = _proxy.GetEndpoint("grpc");
        _proxy.WithWorkingDirectory(cluster.Resource.DataPath);
    }

    private IResourceBuilder<ExecutableResource> AddProxy(RocketMQClusterResource cluster, ProxyPlace place)
    {
        var address = BindAddress;
        var proxy = App.AddResource(new ExecutableResource(cluster.Name + "-proxy", _executable ?? "dotnet", cluster.DataPath))
            .WithArgs(context => AddAll(context.Args, ProxyArguments(cluster, place)))
            .WithEnvironment(context => cluster.ToolAccount?.Tell(context.EnvironmentVariables))
            // Each gRPC call allocates kilobytes. A larger first GC generation than the nodes have (16 MiB, in hexadecimal) saves a third
            // of the proxy's time.
            .WithEnvironment("DOTNET_GCgen0size", "1000000")
            .WithEndpoint("grpc", e => e.ListenAt("http", place.Port, place.Host))
            // Only clients speak gRPC: in a browser the address leads to an error.
            .WithUrlForEndpoint("grpc", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithIconName("GlobeArrowForward")
            .WithTypeLabel("RocketMQ proxy")
            .WithParentRelationship(cluster)
            .RefuseWhenTaken(cluster, () => PortCheck.OptionalPortTaken(address, place.Port, "proxy", "proxy for clients of RocketMQ 5"))
            .StartAfter(cluster);
        if (SendsTelemetry) proxy.WithOtlpExporter();
        if (_settings.TracesHousekeeping) proxy.WithEnvironment("ROCKETMQ_TRACE_HOUSEKEEPING", "true");
        if (!_settings.Doctor) ProxyAddress.TellWhenReady(App, proxy.Resource, place, cluster.Notices);
        return proxy;
    }

    private List<string> ProxyArguments(RocketMQClusterResource cluster, ProxyPlace place)
    {
        // Without a topology the cluster can't start, and the proxy starts after it only.
        if (cluster.Topology is not { } topology) return [];
        var listen = string.Create(CultureInfo.InvariantCulture, $"{Placement(0, "").BindAddress}:{place.Port}");
        List<string> arguments = ["proxy", "-n", topology.NameServerList, "--listen", listen];
        if (ProxyRemotingPort.Find(_proxy!.Resource)?.Port is { } remoting)
            arguments.AddRange(["--remoting-port", remoting.ToString(CultureInfo.InvariantCulture)]);
        if (_settings.BehaveLike is { } release) arguments.AddRange(["--behave-like", release.Name]);
        if (ProbeAccount.HasUsers(topology)) arguments.Add("--users");
        else if (ProbeAccount.RulesOf(topology, cluster.DataPath) is { } rules) arguments.AddRange(["--acl", rules]);
        if (_executable is null) arguments.Insert(0, _assembly ?? "");
        return arguments;
    }

    private List<string> NodeArguments(PlannedNode node)
    {
        List<string> arguments = [node.Broker is null ? "namesrv" : "broker", "-c", node.ConfigFile, .. node.LeaderArguments];
        if (node.Identity.Faults is { } faults) arguments.Add("--fault-control=" + faults.SocketPath);
        if (_executable is null) arguments.Insert(0, _assembly ?? "");
        return arguments;
    }
}
