using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Configuration;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// The engine for Apache's image, or for one laid out like it. It prepares image, network, files and stores for the containers that
/// <see cref="ClusterContainers"/> describes.
/// </summary>
internal sealed class ContainerNodes : NodeEngine
{
    // Lower addresses belong to the host and to other containers.
    private const int FirstAddress = 11;

    private const string RuntimeKey = "DcpPublisher:ContainerRuntime";

    private readonly RocketMQSettings _settings;
    private readonly ContainerProgram _program;
    private readonly ContainerSlot _slot;
    private readonly ContainerNetwork _network;
    private readonly ContainerImage _image;
    private readonly ClusterContainers _containers;
    private readonly SharedNetwork? _shared;
    private readonly StartFiles _files;

    // Known from the first plan on, which precedes the start.
    private RocketMQClusterResource _cluster = null!;
    private string? _dashboardPortTaken;
    private int _portOffset;

    // The name of a node's volume; null when the stores are folders.
    private Func<string, string>? _volumeOf;
    private bool _keepsVolumes;

    /// <param name="previous">The engine that this one replaces, whose network it takes over.</param>
    public ContainerNodes(IDistributedApplicationBuilder app, RocketMQSettings settings, ContainerNodes? previous)
        : base(app)
    {
        _settings = settings;
        _program = previous?._program ?? ContainerProgram.Find(settings.Containers.Program ?? RuntimeOf(app.Configuration));
        // The user asked for containers. The control plane would take the first engine in PATH, even one that doesn't answer.
        app.Configuration[RuntimeKey] = _program.Name;
        _slot = previous?._slot ?? ContainerSlot.Take(_program, Caretaker.Of(app));
        _network = ContainerNetwork.Choose(settings, _program, _slot);
        _image = ContainerImage.Look(_program, settings.Containers.FullImage);
        _files = new StartFiles(_program);
        _shared = _network.Reach == ContainerReach.Shared ? new(_program, _slot, Caretaker.Of(app)) : null;
        var runner = new ContainerRunner(app, _program, _slot, _network, _shared, _image);
        _containers = new ClusterContainers(app, settings.Containers, _image, _files, runner);
    }

    /// <summary>
    /// Nodes that advertise loopback listen only there. Only containers on the host's network can do that.
    /// </summary>
    private string BindAddress =>
        _network.Reach == ContainerReach.Host ? new LocalPlacement(_network.Host!, 0, "").BindAddress! : "0.0.0.0";

    protected override bool ListensOnItsAddress => _network.IsOneNamespace;

    public override bool HasDashboard => _containers.HasDashboard;

    public override bool HoldsPorts => _shared is not null;

    /// <summary>An image may hold a JVM, and its start is slow.</summary>
    public override TimeSpan ReadyLimit => TimeSpan.FromSeconds(90);

    /// <summary>The stores are folders inside the containers.</summary>
    public override bool StoresAreHere => false;

    /// <summary>Our own engine has no heap of a fixed size.</summary>
    public override long? HeapBytes(bool isDLedger)
    {
        if (_image.IsOurs) return null;
        var bytes = HeapOptions.MaxBytes(_settings.Containers.HeapOf(isDLedger));
        return bytes > 0 ? bytes : null;
    }

    /// <summary>Docker keeps its networks apart, so a container on Aspire's network alone reaches no node at its own address.</summary>
    public override string? ClientNetwork =>
        _network.Reach is ContainerReach.OwnAddress or ContainerReach.Shared ? _slot.Network : null;

    /// <summary>The container engine that Aspire is told to use; null when it chooses one itself.</summary>
    public static string? RuntimeOf(IConfiguration configuration) => configuration[RuntimeKey] ?? configuration["ASPIRE_CONTAINER_RUNTIME"];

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
            // The leader listens only at the loopback address, which a published port doesn't lead to.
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
        await _slot.ClaimContainersAsync(names.Concat(_containers.Optional.Keys), cancellationToken).ConfigureAwait(false);
        // Podman removes it only after the containers that use its network.
        if (_shared is not null) await _slot.ClaimContainersAsync([SharedNetwork.Name], cancellationToken).ConfigureAwait(false);
        if (_network.Reach != ContainerReach.Host) await _slot.CreateNetworkAsync(cancellationToken).ConfigureAwait(false);
        ContainerStores.CreateFolders(topology, dataPath);
        await WriteFilesAsync(topology, dataPath, cancellationToken).ConfigureAwait(false);
        if (_volumeOf is { } volumeOf)
        {
            string[] volumes = [.. names.Select(volumeOf)];
            await _slot.CreateVolumesAsync(volumes, _keepsVolumes, cancellationToken).ConfigureAwait(false);
            await ContainerStores.OpenVolumesAsync(_program, _image.Name, volumes, cancellationToken).ConfigureAwait(false);
        }
        else if (!_files.RunsAsOwner)
        {
            ContainerStores.OpenFolders(topology, dataPath);
        }

        if (_shared is not null) await _shared.StartAsync(_image.Name, SharedPorts(topology), cancellationToken).ConfigureAwait(false);
        _cluster.Notices.Say($"{_program.Name} runs {_image.Name}; {_network.Why}");
        _cluster.Notices.Say(_files.Describe(dataPath));
        if (!_network.IsOpen || topology.Access is not null) return;
        _cluster.Notices.Warn($"each machine that reaches {_network.Host} may use {topology.ClusterName} without an account");
    }

    public override Task ReplaceStoreAsync(BrokerNode broker, BrokerNode source)
    {
        return ContainerStores.ReplaceAsync(_program, _image.Name, MountOf(broker), MountOf(source));

        string MountOf(BrokerNode node) => _volumeOf is null
            ? $"type=bind,source={ContainerStores.FolderOf(_cluster.DataPath, node.Name, isNameServer: false)}"
            : $"type=volume,source={_volumeOf(node.Name)}";
    }

    /// <summary>Containers reach the shared network at its address on the cluster's, where only the proxy can serve them.</summary>
    public override void ServeContainers(RocketMQClusterResource cluster)
    {
        if (_shared is null || _settings.WithoutProxy || ApacheRelease.OfImage(_image.Name)?.HasPop == false) return;
        _containers.AddProxy(cluster, _portOffset);
        cluster.ProxyOfContainers = (_shared.Address, ProxyFile.GrpcPort + _portOffset, ProxyFile.RemotingPort + _portOffset);
    }

    /// <summary>Only nodes with their own addresses can admit each other without admitting each client.</summary>
    public override bool CopiesCanSign(ClusterTopology topology) =>
        _network.Reach == ContainerReach.OwnAddress || topology.Brokers.All(static broker => broker.HasUsers || broker.IsMaster);

    public override bool TriesOffsetsRepair(ClusterTopology topology) =>
        !_image.IsOurs && _settings.Containers.OffsetsRepair != false && OffsetsRepair.Fits(topology, topology.Abilities.Exact);

    protected override IEnumerable<IResource> OptionalResources => _containers.Optional.Values;

    private async Task WriteFilesAsync(ClusterTopology topology, string dataPath, CancellationToken cancellationToken)
    {
        var hasProxy = _containers.Optional.ContainsKey(ClusterContainers.Proxy);
        var proxy = hasProxy ? ProxyFile.Write(topology, _portOffset, null, _shared?.Address) : null;
        try
        {
            var (first, admitsPeers) = (topology.NameServers[0].Name, _network.Reach == ContainerReach.OwnAddress);
            await _files.ProbeAsync(dataPath, first, _image.Name, _slot.Label, cancellationToken).ConfigureAwait(false);
            await ChooseUserAsync(dataPath, first, cancellationToken).ConfigureAwait(false);
            _files.Write(topology, dataPath, ClusterBuilder.Of(_cluster).SecretSettings, proxy, admitsPeers, TriesOffsetsRepair(topology));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw RocketMQSettingException.OfMachine("the containers' settings can't be written", e);
        }
    }

    /// <summary>Root can use the files of each user, so its nodes keep the image's user, who has fewer rights.</summary>
    private async Task ChooseUserAsync(string dataPath, string node, CancellationToken cancellationToken)
    {
        if (_volumeOf is not null || Environment.IsPrivilegedProcess) return;
        var whyNot = await _files.ChooseUserAsync(dataPath, node, _image.Name, _slot.Label, cancellationToken).ConfigureAwait(false);
        if (whyNot is null) return;
        _cluster.Notices.Warn(
            $"the containers can't write to {dataPath} as your user, so you won't own their data: {whyNot}; "
                + "keep it in volumes with WithDataVolume");
    }

    /// <summary>The ports that clients use. Proxy and dashboard lose only themselves when theirs is taken.</summary>
    private List<int> SharedPorts(ClusterTopology topology)
    {
        if (PortCheck.FirstTaken(topology, RocketMQSettings.Loopback) is { } taken)
            throw RocketMQSettingException.OfMachine(taken);
        List<int> ports = [.. topology.NodePorts().Select(static port => port.Port)];
        _dashboardPortTaken = DashboardPortTaken();
        if (_containers.HasDashboard && _dashboardPortTaken is null) ports.Add(ApacheDashboard.Port);
        if (!_containers.Optional.ContainsKey(ClusterContainers.Proxy)) return ports;
        var proxy = ProxyFile.GrpcPort + _portOffset;
        if (PortCheck.WhyTaken(IPAddress.Loopback, proxy) is not { } reason) return [.. ports, proxy];
        _cluster.Notices.WarnOfPart($"proxy: port {proxy} {reason}, so only containers reach the proxy");
        return ports;
    }

    protected override bool TryAdopt(RocketMQSettings settings, string? distributionHome) =>
        settings.Engine == ClusterEngine.Container && settings.Containers == _settings.Containers;

    protected override IResourceBuilder<IRocketMQNode> Add(string name, Func<PlannedNode> plan) => _containers.AddNode(name, plan);

    protected override void Update(PlannedNode plan)
    {
        ChooseStores(plan.Identity.Cluster);
        _containers.MountStore(plan, _volumeOf?.Invoke(plan.Name));
    }

    protected override void AddOptionalResources(IResourceBuilder<RocketMQClusterResource> cluster, ClusterTopology topology)
    {
        _cluster = cluster.Resource;
        _containers.AddDashboard(_cluster, () => _shared is null ? DashboardPortTaken() : _dashboardPortTaken);
        if (_settings.Containers.Proxy) _containers.AddProxy(_cluster, _portOffset);
    }

    protected override IEnumerable<NodeCommand> CommandsOf(IRocketMQNode node, IReadOnlyList<(string Node, string Peer)> others)
    {
        // A published port still leads to a container that has left the cluster's network.
        var network = _network.Reach == ContainerReach.OwnAddress ? _slot.Network : null;
        return new ContainerCommands(node, new(_program, ContainerRunner.NameOf(node), network)).All();
    }

    /// <summary>Why the dashboard can't have its port; null when it can.</summary>
    private static string? DashboardPortTaken()
    {
        if (PortCheck.WhyTaken(IPAddress.Loopback, ApacheDashboard.Port) is not { } reason) return null;
        return $"dashboard: port {ApacheDashboard.Port} {reason}, and Apache's dashboard works only there; the cluster runs without it";
    }

    /// <summary>Chooses between volumes and folders for the stores.</summary>
    private void ChooseStores(RocketMQClusterResource cluster)
    {
        _keepsVolumes = cluster.DataVolume is not null;
        _files.KeepsStores = _keepsVolumes || !cluster.IsDataTemporary;
        // A volume works with each engine, also with one that doesn't see the folder or can't write there as the user.
        var canWriteFolders = Environment.IsPrivilegedProcess && _program.IsLocal;
        var prefersVolumes = _settings.Containers.Volumes ?? !canWriteFolders;
        if (cluster.DataVolume is { } volume) _volumeOf = node => $"{volume}-{node}";
        else if (cluster.IsDataTemporary && prefersVolumes) _volumeOf = _slot.VolumeName;
        else _volumeOf = null;
    }
}
