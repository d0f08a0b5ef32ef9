using System.Collections.Immutable;
using System.ComponentModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Protocol.Config;
using Options = RocketAspire.Clusters.Settings.ClusterOptions;

namespace RocketAspire.Hosting.Settings;

/// <summary>What a node runs as.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ClusterEngine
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
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RocketMQSettings
{
    /// <summary>OTLP over HTTP has the highest port of all; a larger offset would push it past the last port.</summary>
    public const int MaxPortOffset = 46_000;

    public const string Loopback = "127.0.0.1";

    /// <summary>What <see cref="Publish"/> may be, in the order of the enumeration of that name.</summary>
    internal static ImmutableArray<string> PublishTargets { get; } = ["hosts", "compose", "kubernetes"];

    /// <summary>Null when the user leaves it to the AppHost.</summary>
    public string? Topology { get => Get(Options.Topology); init => Set(Options.Topology, value); }

    public int? NameServers { get => Get(Options.NameServers); init => Set(Options.NameServers, value); }

    /// <summary>Null means a temporary folder that goes with the AppHost.</summary>
    public string? DataPath { get => Get(Options.DataPath); init => Set(Options.DataPath, value); }

    public ClusterEngine Engine { get => Get(Options.Engine); init => Set(Options.Engine, value); }

    /// <summary>The release of Apache RocketMQ that the embedded engine behaves like; null: none.</summary>
    public ImitatedRelease? BehaveLike { get => Get(Options.BehaveLike); init => Set(Options.BehaveLike, value); }

    /// <summary>The embedded engine leaves its proxy out; others have one when asked for it only.</summary>
    public bool WithoutProxy { get => Get(Options.Proxy) == false; init => Set(Options.Proxy, value ? false : null); }

    /// <summary>Whether the embedded engine's proxy opens its remoting port; null leaves it to the AppHost.</summary>
    public bool? ProxyRemoting { get => Get(Options.ProxyRemoting); init => Set(Options.ProxyRemoting, value); }

    /// <summary>For <see cref="ClusterEngine.Container"/>.</summary>
    public ContainerSettings Containers { get; init; } = new();

    /// <summary>The address told to clients; null leaves it to the engine.</summary>
    public string? Host { get => Get(Options.Host); init => Set(Options.Host, value); }

    /// <summary>How long it may take to get ready before the doctor looks at it; null leaves it to the engine.</summary>
    public TimeSpan? ReadyLimit { get => Get(Options.ReadyLimit); init => Set(Options.ReadyLimit, value); }

    /// <summary>Whether the cluster is only started to be examined.</summary>
    public bool Doctor { get => Get(Options.Doctor) == true; init => Set(Options.Doctor, value ? true : null); }

    /// <summary>Whether the sample application runs beside the cluster.</summary>
    public bool Sample { get => Get(Options.Sample) == true; init => Set(Options.Sample, value ? true : null); }

    /// <summary>Whether the web console runs beside the cluster, where the AppHost has one.</summary>
    public bool Console { get => Get(Options.Console) == true; init => Set(Options.Console, value); }

    /// <summary>Whether Aspire's dashboard runs beside the cluster, and in containers Apache's.</summary>
    public bool Dashboard { get => Get(Options.Dashboard) != false; init => Set(Options.Dashboard, value ? null : false); }

    /// <summary>Has no effect any more: the dashboard is Aspire's own.</summary>
    public bool AspireDashboard { get => Get(Options.AspireDashboard) == true; init => Set(Options.AspireDashboard, value ? true : null); }

    /// <summary>
    /// Whether nodes send their telemetry to the dashboard. Null means that they do beside the sample, whose orders are followed through
    /// them: it costs them start time and memory.
    /// </summary>
    public bool? Telemetry { get => Get(Options.Telemetry); init => Set(Options.Telemetry, value); }

    /// <summary>Added to each port; null means a free block of ports.</summary>
    public int? PortOffset { get => Get(Options.PortOffset); init => Set(Options.PortOffset, value); }

    /// <summary>
    /// Whether the user chose the ports. Otherwise a cluster takes a free block where the usual ports belong to another one.
    /// </summary>
    public bool HasPortOffset { get; init; }

    /// <summary>For what the cluster is written down instead of run; null when it runs.</summary>
    public string? Publish { get => Get(Options.Publish); init => Set(Options.Publish, value); }

    /// <summary>Where it is written down.</summary>
    public string? OutputPath { get => Get(Options.OutputPath); init => Set(Options.OutputPath, value); }

    /// <summary>The machines it is written down for.</summary>
    public ImmutableArray<string> Hosts { get => Get(Options.Hosts) ?? []; init => Set(Options.Hosts, value); }

    /// <summary>The settings as the user wrote them.</summary>
    internal IReadOnlyList<GivenSetting> Given { get; private init; } = [];

    private ImmutableDictionary<string, object?> Values { get; set; } = ImmutableDictionary<string, object?>.Empty;

    /// <summary>Checks the values against <see cref="ClusterOptions"/>. Messages show a name as the user wrote it.</summary>
    /// <exception cref="RocketMQSettingException">The first wrong one, in one line.</exception>
    public static RocketMQSettings Read(IReadOnlyList<GivenSetting> given)
    {
        var values = ImmutableDictionary<string, object?>.Empty;
        foreach (var setting in given)
        {
            var option = Options.Find(setting.Name)
                ?? throw new RocketMQSettingException($"{setting.Shown}: there is no such setting");
            values = values.SetItem(option.Name, option.Parse(setting));
        }

        var settings = new RocketMQSettings { Values = values, Given = given, HasPortOffset = values.ContainsKey(Options.PortOffset.Name) };
        settings = settings with { Containers = ContainerSettings.Of(settings) };
        if (given.LastOrDefault(static setting => setting.Name == "behave-like") is { } release) CheckRelease(settings, release.Shown);
        return settings;
    }

    public bool Equals(RocketMQSettings? other) =>
        other is not null
        && (Containers, HasPortOffset) == (other.Containers, other.HasPortOffset)
        && Options.All.All(option => Equals(ValueOf(option), other.ValueOf(option)));

    public override int GetHashCode() => HashCode.Combine(Topology, Engine, PortOffset, Containers);

    /// <summary>The value that the user gave, or the option's default. The properties above are released names of some options.</summary>
    internal T Get<T>(ClusterOption<T> option) => (T)ValueOf(option)!;

    private object? ValueOf(ClusterOption option) => Values.GetValueOrDefault(option.Name, option.Default);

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

/// <summary>One setting as it was given.</summary>
/// <param name="Name">Its name in lower case with hyphens: <c>data-path</c>.</param>
/// <param name="Shown">As the user wrote it: <c>--data-path</c>, <c>RocketMQ:DataPath</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GivenSetting(string Name, string Shown, string Value)
{
    internal SettingSource Source { get; init; }
}
