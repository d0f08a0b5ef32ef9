using System.Diagnostics;
using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Engines.Distribution;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Engines;

/// <summary>Apache's own name servers and brokers: the scripts of an unpacked RocketMQ, each node a JVM with a home of its own.</summary>
internal sealed class DistributionEngine : NodeEngine
{
    private const string JavaHome = "JAVA_HOME";
    private const string SearchPath = "PATH";
    private const string OwnOptions = "JAVA_OPT_EXT";

    // The launcher kills a node that takes longer than the limit.
    private static readonly TimeSpan EndLimit = OrderlyEnd.Limit + TimeSpan.FromSeconds(3);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(50);

    private readonly RocketMQSettings _settings;
    private readonly RocketMQHome _home;
    private readonly string? _chosenHome;
    private JavaRuntime? _java;

    public DistributionEngine(IDistributedApplicationBuilder app, RocketMQSettings settings, string? home)
        : base(app)
    {
        if (!SystemProcesses.Current.HasShell)
        {
            throw new RocketMQSettingException(
                "--engine distribution: it runs RocketMQ's shell scripts, which Windows can't; use --engine embedded or container"
            );
        }
        _settings = settings;
        (_chosenHome, _home) = (home, RocketMQHome.Open(home ?? app.Configuration[RocketMQHome.Variable]));
    }

    /// <summary>Six JVMs need almost half a minute to start on a laptop.</summary>
    public override TimeSpan ReadyLimit => TimeSpan.FromSeconds(90);

    public override long? HeapBytes(bool isDLedger) =>
        HeapOptions.MaxBytes(_settings.Containers.HeapOf(isDLedger)) is > 0 and var bytes ? bytes : null;

    public override string? ExposureWarning
    {
        get
        {
            var wantsLoopback = _settings.Host is null || (IPAddress.TryParse(_settings.Host, out var host) && IPAddress.IsLoopback(host));
            if (!wantsLoopback) return null;
            var unbound = _home.Release.Reads(BrokerConf.BindAddress) ? "replication ports" : "nodes";
            return $"RocketMQ {_home.Release} can't bind its {unbound} to loopback, "
                + "so other machines can reach them unless a firewall blocks them";
        }
    }

    /// <summary>Only a white address would admit them, and on one machine that would admit each client.</summary>
    public override bool CopiesCanSign(ClusterTopology topology) =>
        topology.Brokers.All(static broker => broker.HasUsers || broker.IsMaster);

    public override bool TriesOffsetsRepair(ClusterTopology topology) =>
        _settings.Containers.OffsetsRepair != false && OffsetsRepair.Fits(topology, _home.Release);

    public override Placement Placement(int portOffset, string dataPath) =>
        new ApachePlacement(_home.Release, _settings.Host ?? RocketMQSettings.Loopback, portOffset, dataPath);

    public override async Task PrepareAsync(ClusterTopology topology, string dataPath, CancellationToken cancellationToken)
    {
        if (RocketMQHome.HasBlank(dataPath))
            throw new RocketMQSettingException($"--data-path {dataPath}: RocketMQ's scripts can't bear a blank in it");
        _java = await JavaRuntime.FindAsync(Given(JavaHome), Given(SearchPath), cancellationToken).ConfigureAwait(false);
        if (_java.Major > JavaRuntime.Oldest && _home.NeedsJava8())
        {
            throw new RocketMQSettingException(
                $"--engine distribution: the scripts of RocketMQ {_home.Release} run on Java 8 only, and {_java.Executable} is Java "
                    + $"{_java.Major}: set JAVA_HOME to Java 8, or take a later RocketMQ"
            );
        }
        NodeScripts.WriteJava(dataPath, _java);
        NodeScripts.WriteLauncher(dataPath);
        if (TriesOffsetsRepair(topology)) NodeScripts.WriteRepair(dataPath, _java);
        if (topology.Access is null || _home.Release >= ApacheRelease.FirstWithUsers) return;
        foreach (var broker in topology.Brokers) _home.CopyLogSettingsTo(Path.Combine(dataPath, broker.Name));
    }

    public override async Task PrepareNodeAsync(IRocketMQNode node, IServiceProvider services, CancellationToken cancellationToken)
    {
        // A launcher that was killed leaves a node that is still ending, with its ports and its store's lock.
        if (node.State.Run.ProcessId is { } launcher) await GoneAsync(launcher, cancellationToken).ConfigureAwait(false);
        node.Annotations.OfType<LogCollector>().Single().Start(node, services);
    }

    protected override bool TryAdopt(RocketMQSettings settings, string? distributionHome) =>
        settings.Engine == ClusterEngine.Distribution && distributionHome == _chosenHome;

    protected override IResourceBuilder<IRocketMQNode> Add(string name, Func<PlannedNode> plan)
    {
        var log = plan().Broker is null ? "namesrv.log" : "broker.log";
        var resource = App.AddResource(new RocketMQProcessResource(name, plan().Identity, "sh", plan().DataPath))
            .WithArgs(context => AddAll(
                context.Args,
                [NodeScripts.LauncherIn(plan().DataPath), OrderlyEnd.Seconds, Home(), ScriptOf(plan()), "-c", plan().ConfigFile]))
            .WithEnvironment(RocketMQHome.Variable, _home.Path)
            .WithEnvironment(JavaHome, () => NodeScripts.JavaHomeIn(plan().DataPath))
            .WithEnvironment(SearchPath, () => NodeScripts.JavaBinIn(plan().DataPath) + Path.PathSeparator + Given(SearchPath))
            .WithEnvironment(OwnOptions, () =>
                AccessOption(plan())
                + JvmOptions.Of(_home.Release, Heap(), _java?.Major ?? JavaRuntime.Oldest, Home(), Given(OwnOptions)))
            .WithAnnotation(new LogCollector(() => Path.Combine(Home(), "logs", "rocketmqlogs", log)));
        OrderlyEnd.Attach(resource, EndAsync);
        return resource;

        string Heap() => _settings.Containers.HeapOf(plan().Broker?.IsDLedger == true);

        string Home() => Path.Combine(plan().DataPath, plan().Name);
    }

    private string ScriptOf(PlannedNode node)
    {
        if (node.Broker is null) return _home.NameServerScript;
        var isRepaired = node.Identity.Cluster.Topology is { } topology && TriesOffsetsRepair(topology);
        return isRepaired ? NodeScripts.RepairIn(node.DataPath) : _home.BrokerScript;
    }

    /// <summary>ACL 1.0 reads its files below this folder. The distribution's own folder has sample accounts with known secrets.</summary>
    private static string AccessOption(PlannedNode node) =>
        node.Identity.Cluster.Topology?.Access is not null && node.Broker?.Conf.Get(BrokerConf.RocketmqHome.Name) is { } home
            ? $"-Drocketmq.home.dir={home} "
            : "";

    /// <summary>A JVM has no fault control for disk, clock and network, so only the process commands apply.</summary>
    protected override IEnumerable<NodeCommand> CommandsOf(IRocketMQNode node, IReadOnlyList<(string Node, string Peer)> others) =>
        new ProcessCommands(node).All();

    /// <summary>Reads an environment variable through the configuration.</summary>
    private string? Given(string variable) => App.Configuration[variable];

    private static Task EndAsync(IReadOnlyList<ResourceEvent> nodes, CancellationToken cancellationToken)
    {
        List<Task> ends = [];
        foreach (var node in nodes)
        {
            if (NodeProcessId.Of(node.Snapshot) is not { } launcher) continue;
            var wasRunning = SystemProcesses.Current.Terminate(launcher);
            if (wasRunning) ends.Add(GoneAsync(launcher, cancellationToken));
        }

        return Task.WhenAll(ends);
    }

    private static async Task GoneAsync(int launcher, CancellationToken cancellationToken)
    {
        var since = Stopwatch.GetTimestamp();
        while (SystemProcesses.Current.IsLeft(launcher) && Stopwatch.GetElapsedTime(since) < EndLimit)
            await Task.Delay(BetweenLooks, cancellationToken).ConfigureAwait(false);
    }
}
