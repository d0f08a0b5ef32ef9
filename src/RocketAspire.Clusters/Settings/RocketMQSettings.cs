using System.Collections.Immutable;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;
using Options = RocketAspire.Clusters.Settings.ClusterOptions;

namespace RocketAspire.Clusters.Settings;

internal enum ClusterEngine
{
    /// <summary>A process of our own name server or broker.</summary>
    Embedded,

    /// <summary>A container of Apache's image, or of one laid out like it.</summary>
    Container,

    /// <summary>An unpacked RocketMQ on the JVM.</summary>
    Distribution,
}

/// <summary>
/// What the user chose, checked: from switches, the environment (<c>RocketMQ__Topology</c>) or the section <c>RocketMQ</c> of the settings
/// files.
/// </summary>
internal sealed record RocketMQSettings
{
    /// <summary>OTLP over HTTP has the highest port of all; a larger offset would push it past the last port.</summary>
    public const int MaxPortOffset = 46_000;

    public const string Loopback = "127.0.0.1";

    internal static ImmutableArray<string> PublishTargets { get; } = ["hosts", "compose", "kubernetes"];

    /// <summary>Null when the user leaves it to the AppHost.</summary>
    public string? Topology => Get(Options.Topology);

    public int? NameServers => Get(Options.NameServers);

    /// <summary>Null means a temporary folder that goes with the AppHost.</summary>
    public string? DataPath { get => Get(Options.DataPath); init => Set(Options.DataPath, value); }

    public ClusterEngine Engine { get => Get(Options.Engine); init => Set(Options.Engine, value); }

    /// <summary>The release of Apache RocketMQ that the embedded engine behaves like; null: none.</summary>
    public ImitatedRelease? BehaveLike => Get(Options.BehaveLike);

    /// <summary>The embedded engine leaves its proxy out; others have one when asked for it only.</summary>
    public bool WithoutProxy => Get(Options.Proxy) == false;

    /// <summary>Whether the embedded engine's proxy opens its remoting port; null leaves it to the AppHost.</summary>
    public bool? ProxyRemoting => Get(Options.ProxyRemoting);

    public ContainerSettings Containers => new()
    {
        Program = Get(Options.ContainerEngine),
        Image = Get(Options.Image),
        ImageTag = Get(Options.ImageTag),
        Registry = Get(Options.ImageRegistry),
        Heap = HeapOptions.Complete(Get(Options.Heap)),
        IsHeapChosen = Given.Any(static setting => setting.Name == Options.Heap.Name),
        OffsetsRepair = Get(Options.OffsetsRepair),
        Network = Get(Options.Network),
        Volumes = Get(Options.Volumes),
        Dashboard = Get(Options.Dashboard),
        Proxy = Get(Options.Proxy) == true,
    };

    /// <summary>The address told to clients; null leaves it to the engine.</summary>
    public string? Host => Get(Options.Host);

    /// <summary>How long it may take to get ready before the doctor looks at it; null leaves it to the engine.</summary>
    public TimeSpan? ReadyLimit => Get(Options.ReadyLimit);

    public bool Doctor => Get(Options.Doctor) == true;

    public bool Sample => Get(Options.Sample) == true;

    public bool Console => Get(Options.Console) == true;

    /// <summary>Whether Aspire's dashboard runs beside the cluster, and in containers Apache's.</summary>
    public bool Dashboard => Get(Options.Dashboard) != false;

    /// <summary>
    /// Whether nodes send their telemetry to the dashboard. Null means that they do beside the sample, whose orders are followed through
    /// them: it costs them start time and memory.
    /// </summary>
    public bool? Telemetry => Get(Options.Telemetry);

    /// <summary>Added to each port; null means a free block of ports.</summary>
    public int? PortOffset => Get(Options.PortOffset);

    /// <summary>
    /// Whether the user chose the ports. Otherwise a cluster takes a free block where the usual ports belong to another one.
    /// </summary>
    public bool HasPortOffset => Values.ContainsKey(Options.PortOffset.Name);

    /// <summary>For what the cluster is written down instead of run; null when it runs.</summary>
    public string? Publish => Get(Options.Publish);

    public string? OutputPath => Get(Options.OutputPath);

    public ImmutableArray<string> Hosts => Get(Options.Hosts) ?? [];

    internal ImmutableDictionary<string, string>? NodeHosts => Get(Options.NodeHosts);

    internal ImmutableDictionary<string, string>? ReplacedHosts => Get(Options.ReplaceHost);

    internal bool? Accounts => Get(Options.Accounts);

    internal string[] Drained => Get(Options.Drained) ?? [];

    internal string? ComposeProject => Get(Options.ComposeProject);

    internal string? KubernetesNamespace => Get(Options.KubernetesNamespace);

    internal bool SharesMachines => Get(Options.SharedMachines) == true;

    internal string? ClaimSize => Get(Options.ClaimSize);

    internal string? ClaimClass => Get(Options.ClaimClass);

    internal int? BrokerCpus => Get(Options.BrokerCpus);

    internal string? ProxyAddress => Get(Options.ProxyAddress);

    internal string? TopicsPath => Get(Options.Topics);

    internal bool HasTemporaryData => Get(Options.TemporaryData) == true;

    internal bool TracesHousekeeping => Get(Options.TraceHousekeeping) == true;

    internal IReadOnlyList<GivenSetting> Given { get; private init; } = [];

    private ImmutableDictionary<string, object?> Values { get; set; } = ImmutableDictionary<string, object?>.Empty;

    /// <summary>Checks the values against <see cref="ClusterOptions"/>. Messages show a name as the user wrote it.</summary>
    public static RocketMQSettings Read(IReadOnlyList<GivenSetting> given)
    {
        var values = ImmutableDictionary<string, object?>.Empty;
        foreach (var setting in given)
        {
            var option = Options.Find(setting.Name)
                ?? throw new RocketMQSettingException($"{setting.Shown}: there is no such setting");
            values = values.SetItem(option.Name, option.Parse(setting));
        }

        var settings = new RocketMQSettings { Values = values, Given = given };
        if (given.LastOrDefault(static setting => setting.Name == "behave-like") is { } release) CheckRelease(settings, release.Shown);
        return settings;
    }

    /// <summary>The value that the user gave, or the option's default.</summary>
    private T Get<T>(ClusterOption<T> option) => (T)Values.GetValueOrDefault(option.Name, option.Default)!;

    private void Set<T>(ClusterOption<T> option, T value) => Values = Values.SetItem(option.Name, value);

    private static void CheckRelease(RocketMQSettings settings, string shown)
    {
        if (settings.Engine != ClusterEngine.Embedded)
        {
            throw new RocketMQSettingException(
                $"{shown}: only the embedded engine takes it; choose Apache's release with --image-tag or ROCKETMQ_HOME");
        }
        if (settings.Containers.Proxy && !settings.BehaveLike!.HasProxy)
        {
            throw new RocketMQSettingException(
                $"{shown}: RocketMQ {settings.BehaveLike} has no proxy; leave out --proxy true, or use 5.3 or 5.5");
        }
    }
}

/// <param name="Name">Its name in lower case with hyphens: <c>data-path</c>.</param>
/// <param name="Shown">As the user wrote it: <c>--data-path</c>, <c>RocketMQ:DataPath</c>.</param>
internal sealed record GivenSetting(string Name, string Shown, string Value)
{
    internal SettingSource Source { get; init; }
}
