using System.Collections.Immutable;
using System.Net;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <param name="Hosts">IPv4 addresses; empty unless for hosts.</param>
/// <param name="AdvertisedHost">The address told to clients, for compose; null: that of each container.</param>
internal sealed record PublishRequest(
    PublishTarget Target,
    string OutputPath,
    ImmutableArray<string> Hosts,
    string? AdvertisedHost,
    int PortOffset
)
{
    public ContainerSettings Containers { get; init; } = new();

    /// <summary>Whether the user leaves the proxy out, or the published cluster has none.</summary>
    public bool WithoutProxy { get; init; }

    public FormerFolder Former { get; private init; } = FormerFolder.None;

    /// <summary>The variables of the secrets that the user didn't choose for this publish.</summary>
    public IReadOnlyCollection<string> GeneratedSecrets { get; init; } = [];

    /// <summary>For the name of a secret in the secrets file, the environment variable that sets its parameter.</summary>
    public IReadOnlyDictionary<string, string> SecretParameters { get; init; } = new Dictionary<string, string>();

    /// <summary>The AppHost's calls that shape only runs, for the summary.</summary>
    public IReadOnlyList<string> LocalCalls { get; init; } = [];

    /// <summary>The release that runs of the AppHost use or imitate, and what chose it; null: the embedded engine as it is.</summary>
    public (string Release, string By)? Tried { get; init; }

    public IReadOnlyDictionary<string, string> NodeHosts { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The new address of each host that this publish replaces.</summary>
    public IReadOnlyDictionary<string, string> ReplacedHosts { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The user's choice for or against accounts; null leaves it to <see cref="AccountChoice"/>.</summary>
    public bool? Accounts { get; init; }

    /// <summary>Whether runs of the AppHost have accounts too.</summary>
    public bool RunsWithAccounts { get; init; }

    public Publisher Publisher { get; init; } = Publisher.AppHost;

    /// <summary>Compose opens its ports only on loopback, unless the brokers advertise an address of the machine.</summary>
    public bool IsReachedByOthers => Target != PublishTarget.Compose || AdvertisedHost is not null;

    /// <summary>The groups that may be removed.</summary>
    public IReadOnlyList<string> Drained { get; init; } = [];

    /// <summary>Empty unless for Compose.</summary>
    public (string Name, bool IsPinned) ComposeProject { get; private init; } = ("", false);

    /// <summary>The Compose project for a folder whose name must not decide it.</summary>
    public string? UsualProject { get; init; }

    public string? Environment { get; init; }

    /// <summary>Whether the containers of Compose carry their settings and scripts, instead of mounting them from the folder.</summary>
    public bool CarriesFiles { get; init; }

    /// <summary>Whether Kubernetes may put several pods of a group on one machine.</summary>
    public bool SharesMachines { get; init; }

    public string? ClaimSize { get; init; }

    public string? ClaimClass { get; init; }

    public int? BrokerCpus { get; init; }

    /// <summary>The host at which clients outside Kubernetes reach the proxy; null: there are none.</summary>
    public string? ProxyAddress { get; init; }

    /// <summary>Hosts never get Apache's dashboard, and a published cluster without one stays so.</summary>
    public bool HasDashboard => Target != PublishTarget.Hosts && (Containers.Dashboard ?? Former.Record?.HasDashboard ?? true);

    public bool WantsOffsetsRepair => Containers.OffsetsRepair ?? Former.Record?.IsRepairTurnedOff != true;

    /// <summary>The switches and settings that shaped the cluster, for the summary.</summary>
    public IReadOnlyList<GivenSetting> Given { get; init; } = [];

    /// <summary>Null when the image's tag names none, and for hosts unless the user gives a tag.</summary>
    public ApacheRelease? Release =>
        Target == PublishTarget.Hosts && Containers.ImageTag is null ? null : ApacheRelease.OfImage(Containers.FullImage);

    public string Namespace { get; init; } = "rocketmq";

    /// <summary>The Compose project or the namespace that the user has chosen for this publish.</summary>
    public string? GivenProject
    {
        get
        {
            var option = Target == PublishTarget.Kubernetes ? ClusterOptions.KubernetesNamespace : ClusterOptions.ComposeProject;
            return Given.LastOrDefault(one => one.Name == option.Name)?.Value;
        }
    }

    /// <summary>The Compose project or the namespace; null for hosts.</summary>
    public string? Project => Target switch
    {
        PublishTarget.Compose => ComposeProject.Name,
        PublishTarget.Kubernetes => Namespace,
        _ => null,
    };

    public string Shown => "--publish " + RocketMQSettings.PublishTargets[(int)Target];

    /// <returns>Null when the cluster is to run.</returns>
    public static PublishRequest? From(RocketMQSettings settings)
    {
        if (settings.Publish is not { } name)
        {
            if (settings.OutputPath is not null) throw new RocketMQSettingException("--output-path: only --publish writes there");
            if (!settings.Hosts.IsEmpty) throw OnlyHosts();
            return null;
        }
        var target = (PublishTarget)RocketMQSettings.PublishTargets.IndexOf(name);
        var shown = "--publish " + name;
        if (settings.OutputPath is not { } path) throw new RocketMQSettingException($"{shown}: --output-path DIR is missing");
        CheckHosts(target, settings);
        if (settings.Sample)
            throw new RocketMQSettingException("--sample: has no meaning with --publish: the cluster alone is written down");
        if (settings.BehaveLike is not null)
            throw new RocketMQSettingException("--behave-like: has no meaning with --publish: a published cluster runs Apache RocketMQ");
        if (settings.DataPath is not null) throw new RocketMQSettingException("--data-path: has no meaning with --publish");
        if (settings.PortOffset is not { } offset)
        {
            throw new RocketMQSettingException(
                "--port-offset auto: which ports are free elsewhere isn't known here; with --publish give a number"
            );
        }
        if (target == PublishTarget.Kubernetes && offset != 0)
            throw new RocketMQSettingException($"--port-offset: has no meaning with {shown}: each pod has all ports");
        if (settings.Host is not null && target != PublishTarget.Compose)
            throw new RocketMQSettingException($"--host: has no meaning with {shown}: each node tells its own address");
        return new PublishRequest(target, path, settings.Hosts, AdvertisedIn(settings), offset).With(settings);
    }

    /// <summary>
    /// For a cluster that is written beside the application that Aspire publishes. The same settings shape its runs, so a setting that
    /// means nothing here has no effect instead of being refused.
    /// </summary>
    /// <param name="usual">The target when the settings name none.</param>
    /// <param name="cluster">The name of its resource, which becomes its folder and its namespace.</param>
    /// <param name="portOffset">Added to each port beside that of the settings: clusters of one machine need different ports.</param>
    public static PublishRequest BesideApplication(RocketMQSettings settings, PublishTarget usual, string cluster, int portOffset)
    {
        var target = settings switch
        {
            { Publish: { } name } => (PublishTarget)RocketMQSettings.PublishTargets.IndexOf(name),
            { Hosts.IsEmpty: false } => PublishTarget.Hosts,
            _ => usual,
        };
        CheckHosts(target, settings);
        var host = target == PublishTarget.Compose ? AdvertisedIn(settings) : null;
        var offset = target switch
        {
            PublishTarget.Kubernetes => 0,
            PublishTarget.Compose => (settings.PortOffset ?? 0) + portOffset,
            _ => settings.PortOffset ?? 0,
        };
        return new PublishRequest(target, cluster, settings.Hosts, host, offset) { Namespace = cluster.ToLowerInvariant() }.With(settings);
    }

    /// <summary>The clusters of one machine need different ports.</summary>
    /// <param name="others">How many clusters come before this one.</param>
    public PublishRequest Beside(int others) =>
        Target == PublishTarget.Compose ? this with { PortOffset = PortOffset + others * PortBlock.Step } : this;

    /// <summary>Takes the release, hosts, ports and resources that the user leaves open from the cluster that the folder has.</summary>
    public PublishRequest Into(FormerFolder folder)
    {
        RenewalRules.CheckKind(Target, folder.Record);
        RenewalRules.CheckAdvertisedHost(this, folder);
        if (folder.Record is null) RefuseLoopbackHost();
        folder = HostReplacement.Apply(folder, this);
        var record = folder.Record;
        if (Target == PublishTarget.Kubernetes) RenewalRules.CheckNamespace(GivenProject, record);
        var project = GivenProject ?? UsualProject;
        var request = this with
        {
            Former = folder,
            ComposeProject = Target == PublishTarget.Compose ? Compose.ComposeProject.Choose(project, folder) : ComposeProject,
        };
        var containers = record?.Heap is { } heap && !Containers.IsHeapChosen
            ? Containers with { Heap = heap, IsHeapChosen = true }
            : Containers;
        return record is null ? request : request with
        {
            Environment = Environment ?? record.Environment,
            CarriesFiles = CarriesFiles || record.CarriesFiles,
            SharesMachines = IsGiven(ClusterOptions.SharedMachines) ? SharesMachines : record.SharesMachines,
            BrokerCpus = BrokerCpus ?? record.BrokerCpus,
            ProxyAddress = IsGiven(ClusterOptions.ProxyAddress) ? ProxyAddress : record.ProxyAddress,
            Hosts = Hosts.IsEmpty ? [.. record.Hosts] : Hosts,
            PortOffset = IsGiven(ClusterOptions.PortOffset) ? PortOffset : record.PortOffset,
            Namespace = Target == PublishTarget.Kubernetes ? record.Project ?? Namespace : Namespace,
            WithoutProxy = WithoutProxy || (record.Proxies.Count == 0 && !Containers.Proxy),
            Containers = containers switch
            {
                { ImageTag: not null } => containers,
                _ when record.Image is null => containers with { ImageTag = record.Release?.ToString() },
                { Image: null, Registry: null } => containers with { Image = record.Image },
                _ => containers with { ImageTag = record.Image[(record.Image.LastIndexOf('/') + 1)..].Split(':', 2).ElementAtOrDefault(1) },
            },
        };
    }

    /// <summary>Plans all nodes anew, with the choices that <see cref="Into"/> has taken from the record.</summary>
    public PublishRequest StartingOver() => this with
    {
        Former = Former.WithoutRecord(),
        Accounts = Accounts ?? (Former.Record is { } record && AccountChoice.IsOpenToOthers(record) ? false : null),
        ClaimSize = ClaimSize ?? Former.Record?.Active.Last(static node => !node.IsNameServer).ClaimSize,
        ClaimClass = ClaimClass ?? Former.Record?.Active.Last().ClaimClass,
        Containers = Containers with
        {
            Dashboard = HasDashboard,
            OffsetsRepair = WantsOffsetsRepair,
        },
    };

    public bool IsGiven(ClusterOption option) => Given.Any(one => one.Name == option.Name);

    /// <summary>That address only closes a published cluster. Without <c>--publish</c>, it may be meant for the local runs.</summary>
    /// <exception cref="RocketMQSettingException">The user may expect brokers to advertise it.</exception>
    private void RefuseLoopbackHost()
    {
        if (Target != PublishTarget.Compose || !IsGiven(ClusterOptions.Publish)) return;
        var host = Given.LastOrDefault(static one => one.Name == ClusterOptions.Host.Name)?.Value;
        var isLoopback = host is not null && AdvertisedHost is null;
        if (!isLoopback) return;
        throw new RocketMQSettingException(
            $"--host: '{host}' is not allowed; allowed with {Shown}: an address of this machine that containers reach too");
    }

    /// <summary>A loopback address stands for a cluster that no other machine reaches.</summary>
    /// <exception cref="RocketMQSettingException">No client could connect to the address.</exception>
    private static string? AdvertisedIn(RocketMQSettings settings)
    {
        if (settings.Host is not { } host) return null;
        var address = IPAddress.Parse(host);
        if (!address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any)) return IPAddress.IsLoopback(address) ? null : host;
        throw new RocketMQSettingException($"--host: '{host}' is not allowed; allowed: an address at which clients reach this machine");
    }

    public PublishRequest With(RocketMQSettings settings) => this with
    {
        Hosts = Target == PublishTarget.Hosts ? settings.Hosts : [],
        Containers = settings.Containers,
        WithoutProxy = settings.WithoutProxy,
        Given = settings.Given,
        NodeHosts = settings.NodeHosts ?? NodeHosts,
        ReplacedHosts = settings.ReplacedHosts ?? ReplacedHosts,
        Accounts = settings.Accounts,
        Drained = settings.Drained,
        Namespace = settings.KubernetesNamespace ?? Namespace,
        SharesMachines = Target == PublishTarget.Kubernetes && settings.SharesMachines,
        ClaimSize = settings.ClaimSize,
        ClaimClass = settings.ClaimClass,
        BrokerCpus = settings.BrokerCpus,
        ProxyAddress = Target == PublishTarget.Kubernetes ? UnlessNone(settings.ProxyAddress) : null,
    };

    private static string? UnlessNone(string? host) => "none".Equals(host, StringComparison.OrdinalIgnoreCase) ? null : host;

    private static void CheckHosts(PublishTarget target, RocketMQSettings settings)
    {
        if (target != PublishTarget.Hosts && !settings.Hosts.IsEmpty) throw OnlyHosts();
    }

    private static RocketMQSettingException OnlyHosts() => new("--hosts: only --publish hosts takes it");
}
