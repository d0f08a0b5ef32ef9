using System.Collections.Immutable;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Access;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Engines;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting;

/// <summary>
/// The plan of one cluster. Each call changes it, and nodes that join or leave the plan join or leave the model at once; their resources
/// read the rest from the finished plan. A problem is reported at the start, because two changes may be right only together.
/// </summary>
/// <remarks>
/// An AppHost may find a node in the model and change it before it chooses the topology, and Aspire's list of resources can't be filled on
/// demand. Aspire has no callbacks for endpoints, working folders, mounts and commands, so a call updates these on the existing resource.
/// </remarks>
internal sealed class ClusterBuilder : IResourceAnnotation
{
    private const string DataPrefix = "rocketaspire-";

    /// <summary>Of three ports, each one's remainder by the width of a port block apart from those of all nodes.</summary>
    private const int FirstSamplePort = 8092;

    private readonly IDistributedApplicationBuilder _app;
    private readonly IResourceBuilder<RocketMQClusterResource> _cluster;
    private readonly ClusterPorts _ports;
    private readonly WebConsole _console;
    private readonly LateSettings _late;
    private readonly List<GivenSetting> _chosen = [];
    private readonly bool _sharesDataPath;

    // Each with its place among the plan's settings, because a later setting wins.
    private readonly List<(int Place, string Key, ParameterResource Value, string? Broker)> _parameterSettings = [];

    private RocketMQSettingException? _settingsProblem;
    private RocketMQSettingException? _engineProblem;
    private ClusterPlan _plan;
    private bool _hasOwnGroups;
    private bool _isComplete;
    private bool _wantsProxyRemoting;
    private int? _proxyRemotingPort;
    private string? _distributionHome;
    private IReadOnlyList<string> _problems = [];

    private ClusterBuilder(IDistributedApplicationBuilder app, IResourceBuilder<RocketMQClusterResource> cluster)
    {
        (_app, _cluster) = (app, cluster);
        _late = new LateSettings(app, cluster.Resource);
        var request = new ClusterRequest(new());
        Try(() => request = ReadRequest());
        (Settings, _sharesDataPath, HasOwnPorts) = (request.Settings, request.SharesDataPath, request.HasOwnPorts);
        Publisher = new(cluster, this);
        if (request.MayPublish) Try(() => Publisher.Switch = PublishRequest.From(Settings));
        // A wrong setting must not turn a wish to publish into a run, for whose end a pipeline would wait.
        var isPublished = Publisher.Switch is not null
            || (_settingsProblem is not null && ClusterRequest.AsksToPublish(app, cluster.Resource));
        Runs = !isPublished && !app.ExecutionContext.IsPublishMode;
        Engine = NodeEngine.Create(app, Settings with { Engine = ClusterEngine.Embedded });
        if (Runs) ChooseEngine();
        _ports = new ClusterPorts(app, Settings, request.HasOwnPorts);
        _console = new WebConsole(cluster, () => _ports.Offset);
        _plan = Named(Settings.Topology ?? ClusterPlan.DefaultTopology);
    }

    public NodeEngine Engine { get; private set; }

    public ClusterPublisher Publisher { get; }

    public RocketMQSettings Settings { get; private set; }

    /// <inheritdoc cref="ClusterRequest.HasOwnPorts"/>
    public bool HasOwnPorts { get; }

    /// <summary>The cluster's topology without the settings that administrators changed; null while the plan can't work.</summary>
    public ClusterTopology? Planned { get; private set; }

    /// <summary>False when the cluster is to be published. Nothing of it starts then, and publishing places its nodes.</summary>
    public bool Runs { get; }

    public string Name => _cluster.Resource.Name;

    /// <summary>The keys of the broker settings whose values come from secret parameters.</summary>
    public IEnumerable<string> SecretSettings => _plan.SecretSettings;

    public TimeSpan ReadyLimit => Settings.ReadyLimit ?? Engine.ReadyLimit;

    /// <summary>What keeps the cluster as it is planned from starting; null when nothing does.</summary>
    public RocketMQSettingException? Problem
    {
        get
        {
            if (_settingsProblem is not null) return _settingsProblem;
            if (_engineProblem is not null && _cluster.Resource.Existing is null) return _engineProblem;
            if (_problems.Count == 0) return null;
            var others = _problems.Count - 1;
            return new(others == 0 ? _problems[0] : $"{_problems[0]} (and {others} more)");
        }
    }

    public string BindAddress => PlacementAt(_ports.Offset).BindAddress ?? "0.0.0.0";

    /// <summary>None without the sample.</summary>
    public IEnumerable<int> SamplePorts => SamplePortsAt(_ports.Offset);

    /// <inheritdoc cref="ClusterPorts.IsDisplaced"/>
    public bool IsDisplaced => _ports.IsDisplaced;

    public bool WantsProxyRemoting => Settings.ProxyRemoting ?? _wantsProxyRemoting;

    public ClusterPlan Finished => _plan.With(Settings) with
    {
        IsDataTemporary = Runs && _cluster.Resource.IsDataTemporary,
        Topics = [.. _cluster.Resource.Declared.OfType<RocketMQTopicResource>().Select(static topic => topic.Declaration)],
        ConsumerGroups = [.. _cluster.Resource.Declared.OfType<RocketMQConsumerGroupResource>().Select(static group => group.Declaration)],
    };

    public static ClusterBuilder Of(IResourceBuilder<RocketMQClusterResource> cluster) => Of(cluster.Resource);

    public static ClusterBuilder Of(RocketMQClusterResource cluster) => cluster.Annotations.OfType<ClusterBuilder>().Single();

    public static IResourceBuilder<RocketMQClusterResource> Add(IDistributedApplicationBuilder app, string name)
    {
        var cluster = app.AddResource(new RocketMQClusterResource(name)).WithIconName("MailMultiple").WithTypeLabel("RocketMQ")
            .WithInitialState(new() { ResourceType = "RocketMQ", Properties = [] });
        var builder = new ClusterBuilder(app, cluster);
        cluster.WithAnnotation(builder);
        HostTask.AddTo(app.Services);
        if (!builder.Runs)
        {
            ClusterStart.AttachForPublishing(cluster);
            return app.ExecutionContext.IsPublishMode ? ClusterPipeline.Attach(cluster) : PublishCommand.Attach(cluster);
        }

        builder.OpenDataFolder();
        builder.Plan();
        ClusterStart.Attach(cluster);
        return cluster;
    }

    public bool HasInModel(IResource resource) => _app.Resources.Contains(resource);

    public void Change(Func<ClusterPlan, ClusterPlan> change)
    {
        _plan = change(_plan);
        Plan();
    }

    public void SetFromParameter(string key, ParameterResource value, string? broker) =>
        _parameterSettings.Add((_plan.Settings.Length + _parameterSettings.Count, key, value, broker));

    /// <summary>Sets options for runs, as their switches do. A switch or setting of the user wins.</summary>
    /// <param name="call">The method that messages name.</param>
    public void Choose(string call, params IEnumerable<(ClusterOption Option, string? Value)> options)
    {
        List<GivenSetting> chosen =
            [.. from one in options where one.Value is not null select new GivenSetting(one.Option.Name, call, one.Value!)];
        Publisher.Choices.AddOfRuns(call, chosen);
        if (!Runs || _settingsProblem is not null) return;
        // The tag of RunAsContainer wins over the pinned release, in whichever order they come.
        _chosen.RemoveAll(one => one.Shown == call && call == PublishChoices.ReleaseCall);
        _chosen.InsertRange(call == PublishChoices.ReleaseCall ? 0 : _chosen.Count, chosen);
        Try(() => Settings = ReadRequest().Settings);
        ChooseEngine();
        Plan();
    }

    /// <param name="home">Null: the folder that ROCKETMQ_HOME names.</param>
    public void UseDistribution(string call, string? home)
    {
        _distributionHome = home is null ? null : Path.GetFullPath(home, _app.AppHostDirectory);
        Publisher.Choices.DistributionHome = _distributionHome;
        Choose(call, (ClusterOptions.Engine, "distribution"));
    }

    public void UseExisting(ExistingCluster existing)
    {
        _cluster.Resource.Existing = existing;
        if (!Runs) PublishedConnection.Remove(_cluster);
        Plan();
    }

    public void UseTopology(string name) => Try(() =>
    {
        if (ClusterPlan.Named(name, "") is null)
            throw new RocketMQSettingException($"WithTopology: '{name}' is not allowed; allowed: {string.Join(", ", ClusterPlan.Names)}");
        if (Settings.Topology is null) Change(before => Named(name) with { Settings = before.Settings });
    });

    public void UseGroups(Func<ImmutableArray<BrokerGroup>, ImmutableArray<BrokerGroup>> change)
    {
        var (before, isFirst) = (_hasOwnGroups ? _plan.Groups : [], !_hasOwnGroups);
        _hasOwnGroups = true;
        if (Settings.Topology is not { } named)
            Change(plan => plan with { Groups = change(before) });
        else if (isFirst)
            _cluster.Resource.Notices.Say($"{Name}: the topology {named} of the settings replaces the broker groups of the AppHost");
    }

    /// <param name="path">The folder in which each node has a subfolder.</param>
    /// <param name="volume">What containers keep their stores in instead, each in a volume whose name begins so.</param>
    public void UseDataPath(string path, string? volume = null)
    {
        Publisher.Choices.AddOfRuns(volume is null ? "WithDataPath or WithDataBindMount" : "WithDataVolume", []);
        if (Settings.DataPath is not null || Settings.HasTemporaryData || !Runs) return;
        Try(() =>
        {
            var (cluster, folder) = (_cluster.Resource, DataFolder.Open(path, _app.AppHostAssembly));
            if (cluster.IsDataTemporary) Caretaker.Of(_app).RemoveFolder(cluster.DataPath);
            (cluster.DataPath, cluster.IsDataTemporary, cluster.DataVolume) = (folder, false, volume);
        });
        Plan();
    }

    /// <param name="port">Null: the usual one plus the port offset.</param>
    public void UseProxyRemoting(int? port)
    {
        (_wantsProxyRemoting, _proxyRemotingPort) = (true, port);
        if (port is not null) Publisher.Choices.AddOfRuns("the port of WithProxyRemoting", []);
        if (Runs && Settings.ProxyRemoting is null && !ClusterRequest.HasOwnProxy(Settings))
            _cluster.Resource.Notices.Warn($"{Name}: WithProxyRemoting has no effect without the proxy of the embedded engine");
        Plan();
    }

    public void AddSample(Action<int> add)
    {
        if (Settings is not { Sample: true, Doctor: false } || !Runs) return;
        add(SamplePorts.First());
        foreach (var service in _app.Resources.OfType<ProjectResource>())
            OnDemandBuilds.BuildBeforeStart(_cluster, service, service.GetProjectMetadata().ProjectPath, service.Name);
    }

    public void DemandSoundSettings()
    {
        if (_settingsProblem is not null) throw _settingsProblem;
    }

    /// <summary>Adds what only the finished model and the parameters' values tell.</summary>
    public ClusterPlan Completed()
    {
        if (_isComplete) return Finished;
        var settings = _plan.Settings;
        foreach (var (place, key, parameter, broker) in _parameterSettings)
        {
            var value = ParameterValues.Read(ReferenceExpression.Create($"{parameter}"));
            var (name, clean) = SettingsFile.Clean(key, value, SettingsCatalogue.Broker);
            settings = settings.Insert(place, new(broker, name, clean) { IsSecret = parameter.Secret });
        }

        (_plan, _isComplete) = (_plan with { Settings = settings, Access = _cluster.Resource.Accounts?.Resolve() }, true);
        return Finished;
    }

    /// <summary>The last change of a cluster that runs.</summary>
    public void Complete()
    {
        var cluster = _cluster.Resource;
        var hasContainer = ServiceConnections.ServicesOf(_app, cluster).Exists(service => ContainerClients.MissesBrokers(service, cluster));
        if (hasContainer) Engine.ServeContainers(cluster);
        var needsProxy = hasContainer && !_wantsProxyRemoting && Settings.ProxyRemoting is null && ClusterRequest.HasOwnProxy(Settings);
        if (needsProxy) (_wantsProxyRemoting, _proxyRemotingPort) = (true, ProxyRemotingPort.Free(BindAddress));
        var hasLateValues = cluster.Accounts is not null || _parameterSettings.Count > 0;
        if (cluster.Existing is null && (needsProxy || hasLateValues))
        {
            Try(() => Completed());
            Plan();
        }

        cluster.ToolAccount = ToolAccount.Create(_app, cluster);
    }

    /// <summary>Reports the settings that the finished cluster can't follow.</summary>
    public void CheckSettings()
    {
        if (_settingsProblem is not null) return;
        Try(_late.Check);
        if (Planned is null) return;
        Try(() => AddressSettings.Check(Finished, PlacementAt(_ports.Offset), _cluster.Resource.Notices.WarnOfPart));
    }

    /// <summary>Removes the nodes of a finished plan that can't work, and reports the calls and sections that have no effect.</summary>
    public void CheckCalls()
    {
        if (Planned is null) Engine.Follow(_cluster);
        foreach (var line in CallsWithoutEffect()) _cluster.Resource.Notices.Warn($"{Name}: {line}");
        var refuses = HostKinds.Of(_app) != HostKind.Application;
        Try(() => HostKinds.ReaderOf(_app).CheckSections(_app.Configuration, refuses, _cluster.Resource.Notices.Warn));
    }

    private ClusterRequest ReadRequest()
    {
        var request = ClusterRequest.Read(_app, _cluster.Resource, _chosen);
        _late.NoteRead();
        return request;
    }

    private IEnumerable<string> CallsWithoutEffect()
    {
        if (_cluster.Resource.Existing is not null || Problem is not null) yield break;
        var engine = Settings.Engine;
        foreach (var setting in SettingsReader.Latest(_chosen).Where(static one => one.Value == "true"))
        {
            var lacksProxy = setting.Name == ClusterOptions.Proxy.Name && engine == ClusterEngine.Distribution;
            var lacksDashboard = setting.Name == ClusterOptions.Dashboard.Name && engine != ClusterEngine.Container;
            if (!lacksProxy && !lacksDashboard) continue;
            yield return $"{setting.Shown} has no effect with the engine {engine.ToString().ToLowerInvariant()}";
        }
    }

    private ClusterPlan Named(string topology) => ClusterPlan.Named(topology, Name + "-cluster")!;

    private IEnumerable<int> SamplePortsAt(int offset) => Settings.Sample ? Enumerable.Range(FirstSamplePort + offset, 3) : [];

    private Placement PlacementAt(int offset) => Engine.Placement(offset, _cluster.Resource.DataPath);

    private void OpenDataFolder()
    {
        var cluster = _cluster.Resource;
        if (Settings.DataPath is { } path && _settingsProblem is null)
        {
            var isFirst = !_app.Resources.OfType<RocketMQClusterResource>().Any(other => other != cluster && Of(other)._sharesDataPath);
            var folder = isFirst || !_sharesDataPath ? path : Path.Combine(path, "clusters", Name);
            Try(() => cluster.DataPath = DataFolder.Open(folder, _app.AppHostAssembly));
            if (_settingsProblem is null) return;
        }

        cluster.IsDataTemporary = true;
        cluster.DataPath = Caretaker.Of(_app).AddFolder(DataPrefix);
    }

    /// <summary>In an application, a later call may supply what the engine lacks, so its problem counts only at the start.</summary>
    private void ChooseEngine()
    {
        try
        {
            (Engine, _engineProblem) = (Engine.For(Settings, _distributionHome, _cluster.Resource), null);
        }
        catch (RocketMQSettingException e)
        {
            _engineProblem = EndOfHost.InApplication(_app, e);
        }
    }

    /// <summary>In an application, a wrong setting fails only its cluster. An AppHost for clusters ends with its exit code.</summary>
    public void Try(Action change)
    {
        try
        {
            change();
        }
        catch (RocketMQSettingException e)
        {
            _settingsProblem ??= EndOfHost.InApplication(_app, e);
        }
    }

    /// <summary>Brings the cluster's resources in line with its plan.</summary>
    public void Plan()
    {
        if (!Runs) return;
        var isExisting = _cluster.Resource.Existing is not null;
        if (isExisting)
        {
            Engine.Leave(_cluster.Resource);
            (Planned, _cluster.Resource.Topology, _cluster.Resource.Nodes) = (null, null, []);
            var isByCall = _chosen.Exists(static one => one.Name == ClusterOptions.Proxy.Name && one.Value == "true");
            _problems = [.. Finished.DeclarationProblems(), .. ProxyClients.Problems(_cluster.Resource.Existing!, Settings, isByCall)];
        }
        else
        {
            PlanNodes();
        }

        _console.Follow(Settings is { Console: true, Doctor: false }, besideDashboard: !isExisting && Engine.HasDashboard);
    }

    private void PlanNodes()
    {
        _ports.Choose(offset => TopologyPlanner.Place(Finished, PlacementAt(offset), out _), IsFree);
        Planned = TopologyPlanner.Place(Finished, PlacementAt(_ports.Offset), out _problems);
        var topology = Planned is null ? null : DataFolder.WithChanges(Planned, _cluster.Resource.DataPath);
        _cluster.Resource.Topology = topology;
        // A later call may complete the plan, so the nodes of a plan that can't work stay in the model until the start.
        _cluster.Resource.Nodes = topology is null ? [] : Engine.Follow(_cluster);
        if (WantsProxyRemoting && topology?.Proxy is { } proxy)
        {
            var port = _proxyRemotingPort ?? (ProxyRemotingPort.Usual + _ports.Offset);
            _cluster.Resource.ProxyRemoting = Engine.OpenProxyRemoting(proxy, port);
        }
    }

    private bool IsFree(int offset, ClusterTopology there) =>
        PortCheck.AllFree(there, BindAddress)
        && PortCheck.FirstTaken(SamplePortsAt(offset)) is null
        && (Engine.HasDashboard || WebConsole.IsFree(Settings, offset));
}
