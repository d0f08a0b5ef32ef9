using System.Collections.Immutable;
using System.Net;
using RocketAspire.Clusters.Engines;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;
using static RocketAspire.Clusters.Settings.OptionTypes;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// The table of a cluster's options. The switches, configuration keys and help of an AppHost and the options of <c>rocketmq up</c> and
/// <c>rocketmq publish</c> come from it. <see cref="RocketMQSettings"/> has their values.
/// </summary>
/// <remarks>
/// So an option means the same in each program. A new option is one row and the code that reads it; <c>PlanOptions.With</c> is the place
/// for one that changes the plan.
/// </remarks>
internal static class ClusterOptions
{
    private const ToolCommands InUp = ToolCommands.Up;
    private const ToolCommands InPublish = ToolCommands.Publish;

    // Each row below adds itself, so this list must come first.
    private static readonly List<ClusterOption> Rows = [];

    public static readonly ClusterOption<string?> Topology = Add("topology", OneOf(ClusterPlan.Names) with { ValueName = "NAME" },
        $"{string.Join(", ", ClusterPlan.Names)} (default: 2m-2s-sync; rocketmq up: single)", InUp | InPublish);

    public static readonly ClusterOption<ClusterEngine> Engine = Add("engine",
        OneOf(["embedded", "container", "distribution"]).As(static text => Enum.Parse<ClusterEngine>(text!, ignoreCase: true)),
        "Our own engine, Docker or Podman, or the Apache RocketMQ of ROCKETMQ_HOME", byDefault: "embedded");

    public static readonly ClusterOption<ImitatedRelease?> BehaveLike = Add("behave-like",
        OneOf([.. ImitatedRelease.All.Select(static release => release.Name)]).As(ImitatedRelease.Find),
        "Our engine takes the defaults, limits and refusals of that Apache release", InUp);

    public static readonly ClusterOption<string?> DataPath = Add("data-path", Folder,
        "Keeps the data there (default: a temporary folder, removed at the end)", InUp);

    public static readonly ClusterOption<bool?> TemporaryData = Add("temporary-data", Flag,
        "Uses a temporary folder, also when the AppHost's code or its settings keep the data; for tests");

    public static readonly ClusterOption<string?> Host = Add("host",
        Text("ADDRESS", "an IP address", static text => IPAddress.TryParse(text, out _)),
        "The address that clients receive (default: 127.0.0.1; for containers, an address that they reach)", InUp | InPublish);

    public static readonly ClusterOption<int?> PortOffset = Add("port-offset", Number(0, RocketMQSettings.MaxPortOffset, forNull: "auto"),
        "Added to each port; auto takes free ports of this machine", InUp | InPublish, byDefault: "0");

    public static readonly ClusterOption<int?> NameServers = Add("name-servers", Number(1, 9),
        "How many name servers, 1 to 9", InUp | InPublish, toolName: "name-server-count");

    public static readonly ClusterOption<string?> Topics = Add("topics", Text("FILE", "a file", static text => text.Length > 0),
        "A YAML file of topics and groups that the cluster gets, as rocketmq export writes it", InUp | InPublish);

    public static readonly ClusterOption<string?> Publish = Add("publish", OneOf(RocketMQSettings.PublishTargets),
        "Writes the cluster for production instead of running it");

    public static readonly ClusterOption<string?> OutputPath = Add("output-path", Folder,
        "The folder to publish to: a new one, or that of an earlier publish", InPublish);

    public static readonly ClusterOption<ImmutableArray<string>?> Hosts = Add("hosts",
        new OptionType<ImmutableArray<string>?>("A,B[,C]", static given => HostAddresses.Parse(given)),
        "The addresses of the machines, to publish for hosts", InPublish);

    public static readonly ClusterOption<ImmutableDictionary<string, string>?> NodeHosts = Add("node-hosts",
        new OptionType<ImmutableDictionary<string, string>?>("NODE=ADDRESS[,…]", static given => HostAddresses.ParseAssignments(given)),
        "The machines of new nodes, to publish for hosts (default: those with the fewest nodes)", InPublish);

    public static readonly ClusterOption<ImmutableDictionary<string, string>?> ReplaceHost = Add("replace-host",
        new OptionType<ImmutableDictionary<string, string>?>("OLD=NEW[,…]", static given => HostAddresses.ParseReplacements(given)),
        "Gives the nodes of a lost host another address; rocketmq recover then rebuilds them there", InPublish);

    public static readonly ClusterOption<bool?> Accounts = Add("accounts", TrueOrFalse,
        "Whether a published cluster demands accounts (default: true if other machines reach it, or as in the last publish)", InPublish);

    public static readonly ClusterOption<string[]?> Drained = Add("drained",
        Text("GROUP[,…]", "names of broker groups separated by commas", static text => text.Split(',').All(static one => one.Trim() != ""))
            .As(static text => (string[]?)text!.Split(',', StringSplitOptions.TrimEntries)),
        "Published broker groups that rocketmq broker drain has released; publishing removes no others", InPublish);

    public static readonly ClusterOption<string?> ComposeProject = Add("compose-project",
        Text("NAME", "lower-case letters, digits, - and _", static text => text is [not ('-' or '_'), ..]
            && text.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '-' or '_')),
        "The project of a published Compose file, which names its volumes (default: the name of its first folder)", InPublish);

    public static readonly ClusterOption<string?> KubernetesNamespace = Add("kubernetes-namespace",
        Text("NAME", "up to 63 lower-case letters and digits, with - between them", static text => text.Length is > 0 and <= 63
            && text == text.Trim('-') && text.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-')),
        "The namespace of a new cluster on Kubernetes (default: the cluster's name; with --publish, rocketmq)", InPublish);

    public static readonly ClusterOption<bool?> SharedMachines = Add("shared-machines", TrueOrFalse,
        "Lets Kubernetes put several replicas of a group on one machine (default: false, or as in the last publish)", InPublish);

    public static readonly ClusterOption<string?> ClaimSize = Add("claim-size",
        Text("SIZE", "a size such as 100Gi or 2Ti", static text => text is [>= '1' and <= '9', .., 'G' or 'T', 'i']
            && text[..^2].All(char.IsAsciiDigit)),
        "The volume of each new broker on Kubernetes (default: 20Gi)", InPublish);

    public static readonly ClusterOption<string?> ClaimClass = Add("claim-class", Word("NAME", "the name of a storage class"),
        "The storage class of new volumes on Kubernetes (default: that of the cluster)", InPublish);

    public static readonly ClusterOption<string?> ProxyAddress = Add("proxy-address",
        Text("HOST|none", "an IPv4 address or a host name without a port, or none", HostAddresses.IsAddressOrName),
        "The host at which clients outside Kubernetes reach the proxy (default: that of the last publish)", InPublish);

    public static readonly ClusterOption<int?> BrokerCpus = Add("broker-cpus", Number(1, 1024),
        "The processors of each published broker (default: 2 in a container, all on a host)", InPublish);

    public static readonly ClusterOption<bool?> Doctor = Add("doctor", Flag,
        "Starts the cluster, reports what works and what fails, and stops; exit code 1 when something fails");

    public static readonly ClusterOption<TimeSpan?> ReadyLimit = Add("ready-seconds",
        Number(1, 3600).As(static seconds => (TimeSpan?)TimeSpan.FromSeconds(seconds!.Value)),
        "The doctor examines a cluster that isn't ready by then (default: 30; in containers and on Java, 90)");

    public static readonly ClusterOption<bool?> Sample = Add("sample", Flag, "Runs an order service of three parts on the cluster");

    public static readonly ClusterOption<bool?> Console = Add("console", TrueOrFalse,
        "The web console, at http://127.0.0.1:8082 plus the port offset", InUp, byDefault: "true");

    public static readonly ClusterOption<bool?> Dashboard = Add("dashboard", TrueOrFalse,
        "Aspire's dashboard, at http://127.0.0.1:18888 plus the port offset; in containers and when published, Apache's", InPublish);

    public static readonly ClusterOption<bool?> Telemetry = Add("telemetry", TrueOrFalse,
        "Nodes and proxy send metrics, logs and traces to the dashboard (default: with --sample)");

    public static readonly ClusterOption<bool?> TraceHousekeeping = Add("trace-housekeeping", Flag,
        "As --telemetry true, and traces also show heartbeats, route queries and empty polls that succeed");

    public static readonly ClusterOption<bool?> Proxy = Add("proxy", TrueOrFalse,
        "The proxy for clients of RocketMQ 5, at port 8081 plus the port offset (on, unless Apache's nodes run)", InUp | InPublish);

    public static readonly ClusterOption<bool?> ProxyRemoting = Add("proxy-remoting", Flag,
        "The proxy also serves remoting clients with the rules of Apache's, at port 8080 plus the port offset");

    public static readonly ClusterOption<string> Heap = Add("heap",
        Text("OPTIONS", $"options of the JVM, such as {RocketMQImages.DefaultHeap}", HeapOptions.AreSound)
            .As(static text => string.Join(' ', text!.Split(' ', StringSplitOptions.RemoveEmptyEntries))),
        "The memory of each node that runs on Java; published brokers get 2 GB in a container and 4 GB on a host without it",
        InPublish, byDefault: RocketMQImages.DefaultHeap);

    public static readonly ClusterOption<bool?> OffsetsRepair = Add("offsets-repair", TrueOrFalse,
        "Makes the replicas of Apache's 5.5.0 copy consumer offsets (default: true, unless a publish has turned it off)", InPublish);

    public static readonly ClusterOption<string?> ContainerEngine = Add("container-engine", OneOf(["docker", "podman"]),
        "The program that runs containers (default: the first that answers)");

    public static readonly ClusterOption<string?> Image = Add("image", Word("NAME", "the name of an image"),
        "The container image of name servers and brokers (default: Apache's)", InPublish);

    public static readonly ClusterOption<string?> ImageTag = Add("image-tag", Word("TAG", "an image's tag"),
        "The release of RocketMQ, also on hosts; for containers, the tag of that image", InPublish);

    public static readonly ClusterOption<string?> ImageRegistry = Add("image-registry",
        Word("REGISTRY", "a registry, such as registry.example.com:5000"),
        "A registry that has the images under the same names", InPublish);

    public static readonly ClusterOption<string?> Network = Add("network", OneOf(["bridge", "host", "shared"]),
        "The network of containers (default: bridge where this machine reaches containers, otherwise shared)");

    public static readonly ClusterOption<bool?> Volumes = Add("volumes", TrueOrFalse,
        "Containers keep temporary stores in volumes instead of folders (default: unless root runs the AppHost)");

    public static IReadOnlyList<ClusterOption> All => Rows;

    public static ClusterOption? Find(string name) => Rows.Find(option => option.Name == name);

    /// <param name="byDefault">As a user would write it. Null leaves the choice to the code that reads the option.</param>
    private static ClusterOption<T> Add<T>(
        string name, OptionType<T> type, string help, ToolCommands commands = default, string? byDefault = null, string? toolName = null)
    {
        var option = byDefault is null
            ? new ClusterOption<T>(name, type, help, default(T), commands)
            : new ClusterOption<T>(name, type, $"{help} (default: {byDefault})", type.Parse(new(name, name, byDefault)), commands);
        Rows.Add(option = option with { ToolName = toolName ?? name });
        return option;
    }
}
