using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Topology;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// Name servers and brokers of Apache's image, or of one laid out like it, each with its generated file mounted read-only.
/// </summary>
internal sealed class ContainerNodes : NodeEngine
{
    /// <summary>
    /// Apache's scripts run the JVM as a grandchild, which doesn't get the container's stop signal. This script forwards the signal and
    /// waits. It runs its arguments as the command, and ends with that command's exit code.
    /// </summary>
    internal const string StopScript =
        """trap 'for p in /proc/[0-9]*; do case "$(readlink "$p/exe")" in */java) kill -TERM "${p#/proc/}";; esac; done' TERM INT; sh "$@" & wait $!; code=$?; wait; exit $code""";

    // Lower addresses belong to the host and to other containers.
    private const int FirstAddress = 11;

    private const string RuntimeKey = "DcpPublisher:ContainerRuntime";

    // What the engine itself needs to stop containers, on a busy machine.
    private static readonly TimeSpan EngineDelay = TimeSpan.FromSeconds(10);

    private readonly RocketMQSettings _settings;
    private readonly ContainerProgram _program;
    private readonly ContainerSlot _slot;
    private readonly ContainerNetwork _network;
    private readonly ContainerImage _image;
    private readonly ContainerOptionalResources _optional;
    private readonly Dictionary<string, IResourceBuilder<RocketMQContainerResource>> _containers = new(StringComparer.OrdinalIgnoreCase);
    private int _portOffset;

    // The name of a node's volume; null when the stores are folders.
    private Func<string, string>? _volumeOf;
    private bool _keepsVolumes;

    /// <param name="previous">The engine that this one replaces, whose network it takes over.</param>
    public ContainerNodes(IDistributedApplicationBuilder app, RocketMQSettings settings, ContainerNodes? previous)
        : base(app)
    {
        _settings = settings;
        _program = previous?._program ?? ContainerProgram.Find(
            settings.Containers.Program ?? app.Configuration[RuntimeKey] ?? app.Configuration["ASPIRE_CONTAINER_RUNTIME"]);
        // The user asked for containers. The control plane would take the first engine in PATH, even one that doesn't answer.
        app.Configuration[RuntimeKey] = _program.Name;
        _slot = previous?._slot ?? ContainerSlot.Take(_program, Caretaker.Of(app));
        _network = ContainerNetwork.Choose(settings, _program, _slot);
        _image = ContainerImage.Look(_program, settings.Containers.FullImage);
        _optional = new ContainerOptionalResources(app, _program, settings.Containers, _image);
    }

    /// <summary>
    /// Nodes that advertise loopback listen only there. Only containers on the host's network can do that.
    /// </summary>
    private string BindAddress =>
        _network.Reach == ContainerReach.Host ? new LocalPlacement(_network.Host!, 0, "").BindAddress! : "0.0.0.0";

    protected override bool ListensOnItsAddress => _network.Reach == ContainerReach.Host;

    /// <summary>An image may hold a JVM, and its start is slow.</summary>
    public override TimeSpan ReadyLimit => TimeSpan.FromSeconds(90);

    /// <summary>The stores are folders inside the containers.</summary>
    public override bool StoresAreHere => false;

    /// <summary>Our own engine has no heap of a fixed size.</summary>
    public override long? HeapBytes =>
        !_image.IsOurs && HeapOptions.MaxBytes(_settings.Containers.Heap) is > 0 and var bytes ? bytes : null;

    /// <summary>Docker keeps its networks apart, so a container on Aspire's network alone reaches no node at its own address.</summary>
    public override string? ClientNetwork => _network.Reach == ContainerReach.OwnAddress ? _slot.Network : null;

    public override Task<IReadOnlyList<DoctorFinding>> ExamineAsync(ClusterTopology topology, CancellationToken cancellationToken) =>
        new ContainerDoctor(_program, _image, _slot.ContainerName).ExamineAsync(topology, cancellationToken);

    public override Placement Placement(int portOffset, string dataPath)
    {
        _portOffset = portOffset;
        return new ContainerPlacement(
            _network.Host,
            BindAddress,
            number => _slot.AddressOf(FirstAddress + number),
            portOffset,
            _image.IsOurs && _network.Reach == ContainerReach.Host
        )
        {
            IsOwnImage = _image.IsOurs,
            ImageRelease = _image.IsOurs ? null : ApacheRelease.OfImage(_image.Name),
        };
    }

    public override async Task PrepareAsync(ClusterTopology topology, string dataPath, CancellationToken cancellationToken)
    {
        await _image
            .PullIfMissingAsync(_program, _settings.Containers.Image is null ? "--engine container" : "--image", cancellationToken)
            .ConfigureAwait(false);
        string[] names = [.. topology.NameServers.Select(n => n.Name), .. topology.Brokers.Select(b => b.Name)];
        await _slot.ClaimContainersAsync(names.Concat(_optional.Names), cancellationToken).ConfigureAwait(false);
        await _optional.PrepareAsync(topology, dataPath, cancellationToken).ConfigureAwait(false);
        if (_network.Reach != ContainerReach.Host) await _slot.CreateNetworkAsync(cancellationToken).ConfigureAwait(false);
        ContainerStores.OpenFolders(topology, dataPath);
        if (_volumeOf is { } volumeOf)
        {
            string[] volumes = [.. names.Select(volumeOf)];
            await _slot.CreateVolumesAsync(volumes, _keepsVolumes, cancellationToken).ConfigureAwait(false);
            await ContainerStores.OpenVolumesAsync(_program, _image.Name, volumes, cancellationToken).ConfigureAwait(false);
        }
        await Terminal.Out.WriteLineAsync($"{_program.Name} runs {_image.Name}; {_network.Why}").ConfigureAwait(false);
    }

    protected override IEnumerable<IResource> OptionalResources => _optional.Added;

    protected override bool TryAdopt(RocketMQSettings settings, string? distributionHome) =>
        settings.Engine == ClusterEngine.Container && settings.Containers == _settings.Containers;

    /// <summary>Chooses between volumes and folders for the stores.</summary>
    private void ChooseStores(RocketMQClusterResource cluster)
    {
        _keepsVolumes = cluster.DataVolume is not null;
        // Files that a container writes belong to its user, so only root could remove them from a temporary folder.
        var isTemporary = cluster.IsDataTemporary && (_settings.Containers.Volumes ?? !Environment.IsPrivilegedProcess);
        _volumeOf = cluster.DataVolume is { } volume ? node => $"{volume}-{node}" : isTemporary ? _slot.VolumeName : null;
    }

    protected override void AddOptionalResources(IResourceBuilder<RocketMQClusterResource> cluster, ClusterTopology topology) =>
        _optional.Add(cluster.Resource, _portOffset, (container, own) =>
        {
            container.WithContainerName(_slot.ContainerName(own));
            if (_network.Reach != ContainerReach.Host)
                return App.AddResource(container.WithContainerRuntimeArgs([.. Network(null)]).Resource);
            return App.AddResource(new ExecutableResource(container.Resource.Name, "sh", cluster.Resource.DataPath))
                .Runs(_program, container.Resource);
        });

    /// <summary>Mounts the node's file and its store, which move with the data folder.</summary>
    protected override void Update(PlannedNode plan)
    {
        var container = _containers[plan.Name];
        var folder = plan.Broker is null ? ContainerPlacement.NameServerFolder : ContainerPlacement.Home + "/store";
        var annotations = container.Resource.Annotations;
        foreach (var mount in annotations.OfType<ContainerMountAnnotation>().ToList())
            if (mount.Target == folder || mount.Target == ContainerPlacement.ConfigFile) annotations.Remove(mount);
        container.WithBindMount(plan.ConfigFile, ContainerPlacement.ConfigFile, isReadOnly: true);
        ChooseStores(plan.Identity.Cluster);
        if (_volumeOf is { } volumeOf) container.WithVolume(volumeOf(plan.Name), folder);
        else container.WithBindMount(ContainerStores.FolderOf(plan.DataPath, plan.Name, plan.Broker is null), folder);
    }

    protected override void AddCommands(IResourceBuilder<IRocketMQNode> builder, IReadOnlyList<(string Node, string Peer)> others)
    {
        var node = builder.Resource;
        var network = _network.Reach == ContainerReach.Host ? null : _slot.Network;
        var name = node.Annotations.OfType<ContainerNameAnnotation>().Last().Name;
        ContainerCommands.AddTo(builder, new(_program, name, network, HasOwnAddress: _network.Reach == ContainerReach.OwnAddress));
    }

    protected override IResourceBuilder<IRocketMQNode> Add(string name, Func<PlannedNode> plan)
    {
        var first = plan();
        var container = _containers[first.Name] = App.CreateResourceBuilder(new RocketMQContainerResource(name, first.Identity))
            .WithImage(_image.Name)
            .WithContainerName(_slot.ContainerName(first.Name));
        var runtime = new List<string> { "--no-healthcheck", "--hostname", name };
        // The host's DNS doesn't know the container's name. A JVM repeats the lookup, for more than a minute when no answer
        // comes.
        if (_network.Reach == ContainerReach.Host) runtime.AddRange(["--add-host", $"{name}:{RocketMQSettings.Loopback}"]);
        if (Directory.Exists("/sys/fs/selinux")) runtime.AddRange(["--security-opt", "label=disable"]);
        if (_image.IsOurs)
        {
            container.WithArgs("sh");
        }
        else
        {
            // A broker that closes its files in order needs no recovery, also when the engine's own command stops it.
            runtime.AddRange(["--stop-timeout", OrderlyEnd.Seconds]);
            // Older images read only one of these variables; newer ones read both.
            container.WithEnvironment("JAVA_OPT_EXT", _settings.Containers.Heap).WithEnvironment("HEAP_OPTS", _settings.Containers.Heap)
                .WithArgs("sh", "-c", StopScript, "sh");
        }

        container.WithArgs(first.Broker is null ? "mqnamesrv" : "mqbroker", "-c", ContainerPlacement.ConfigFile)
            .WithArgs(context => AddAll(context.Args, plan().LeaderArguments))
            .WithContainerRuntimeArgs(context => AddAll(context.Args, [.. runtime, .. Network(plan())]));
        IResourceBuilder<IRocketMQNode> added =
            _network.Reach == ContainerReach.Host
                ? App.AddResource(new RocketMQProcessResource(name, first.Identity, "sh", first.DataPath))
                    .Runs(_program, container.Resource)
                : App.AddResource(container.Resource);
        OrderlyEnd.Attach(added, EndAsync);
        return added;
    }

    /// <summary>The control plane can't stop a paused container, and gives one 10 s: enough for our own nodes, not for Apache's.</summary>
    private async Task EndAsync(IReadOnlyList<ResourceEvent> nodes, CancellationToken cancellationToken)
    {
        string[] names = [.. nodes.Select(n => n.Resource.Annotations.OfType<ContainerNameAnnotation>().Last().Name)];
        var paused = (
            await _program.RunAsync(["ps", "--filter", "status=paused", "--format", "{{.Names}}"], cancellationToken).ConfigureAwait(false)
        )
            .Output.Split('\n')
            .Intersect(names)
            .ToList();
        if (paused.Count > 0) await _program.RunAsync(["unpause", .. paused], cancellationToken).ConfigureAwait(false);
        if (_image.IsOurs) return;
        await _program
            .RunAsync(["stop", "-t", OrderlyEnd.Seconds, .. names], OrderlyEnd.Limit + EngineDelay, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <param name="node">Null for a container that is no node: it gets any free address, and is found at a published port.</param>
    private IEnumerable<string> Network(PlannedNode? node)
    {
        if (_network.Reach == ContainerReach.Host) return [];
        if (node is null) return ["--network", _slot.Network];
        if (_network.Reach == ContainerReach.OwnAddress) return NetworkArguments.Join(_program.Name, _slot.Network, node.Host);
        var ports = node.Broker is { } b ? NodeView.OfBroker(node.Name, node.Host, b.Conf).Ports.Select(p => p.Port) : [node.Port];
        return ["--network", _slot.Network, .. ports.SelectMany(port => (string[])["--publish", $"{node.Host}:{port}:{port}"])];
    }
}
