using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Production.Publishing.Compose;
using RocketAspire.Production.Publishing.Hosts;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Publishing;

/// <param name="Files">Every file, in a fixed order: the same cluster gives the same bytes.</param>
/// <param name="NextStep">What to do with it; <c>{folder}</c> stands for where it is.</param>
internal sealed record PublishedCluster(IReadOnlyList<PublishedFile> Files, IReadOnlyList<string> Summary, string NextStep)
{
    /// <summary>The name servers as clients outside the cluster find them: <c>host:port;host:port</c>.</summary>
    public required string NameServers { get; init; }

    /// <summary>Null until <see cref="Make"/> has completed the files of a format.</summary>
    public ClusterRecord? Record { get; private init; }

    /// <summary>The <see cref="NextStep"/> of a cluster that has never run.</summary>
    public string FirstStep { get; private init; } = "";

    public IReadOnlyList<(string Name, string Value)> Secrets { get; private init; } = [];

    /// <summary>The Job that sets the cluster up; null unless on Kubernetes, and when nothing is declared.</summary>
    public SetupJob? SetupJob { get; init; }

    /// <summary>The environment that alone knows these names; null when they are addresses, which all clients reach.</summary>
    public PublishTarget? KnownIn { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Where those clients find the proxy for gRPC; null without one.</summary>
    public string? Proxy { get; init; }

    /// <summary>Where they find its remoting port; null when they can't reach one.</summary>
    public string? ProxyRemoting { get; init; }

    public static PublishedCluster Make(PublishRequest request, ClusterPlan plan)
    {
        AccountChoice.CheckSettings(plan);
        var tls = PublishedTls.Of(plan, request);
        var (finished, topology) = Arrange(tls?.AddTo(plan) ?? plan, request);
        if (tls is not null) topology = topology with { NameServers = [.. topology.NameServers.Select(tls.AddTo)] };
        var problem = PublishReview.Problem(topology, request);
        if (problem is not null) throw new RocketMQSettingException(problem);
        var cluster = new Publication(finished, topology, request, tls, broker => SettingsFileOf(broker, request.Target));
        if (AccountChoice.Problem(cluster) is { } refusal) throw new RocketMQSettingException(refusal);
        var made = request.Target switch
        {
            PublishTarget.Hosts => HostsPublisher.Make(cluster),
            PublishTarget.Compose => ComposePublisher.Make(cluster),
            _ => KubernetesPublisher.Make(cluster),
        };
        List<PublishedFile> files = [.. made.Files, .. cluster.CommonFiles(made.Files)];
        List<string> notes =
        [
            .. made.Notes, .. PublishReview.Notes(cluster), .. AccountNotes.ForClients(cluster, made.NameServers),
            .. SettingsReview.Notes(cluster, plan),
            .. RenewalNotes.Of(cluster, plan, files),
        ];
        return made with
        {
            Files = files,
            Record = cluster.Record,
            Secrets = cluster.Secrets.All,
            Summary = [.. made.Summary, .. notes],
            Notes = notes,
            FirstStep = made.NextStep,
            NextStep = request.Former.Record is null ? made.NextStep : RenewalNotes.NextStep(cluster),
        };
    }

    /// <summary>Places the nodes, and gives them the settings of production and those that bind them to their data.</summary>
    public static (ClusterPlan Plan, ClusterTopology Topology) Arrange(ClusterPlan plan, PublishRequest request, bool keepsRetention = true)
    {
        CheckHosts(request);
        CheckGroupNames(plan);
        var userPlan = plan with { ClusterName = request.Former.Record?.Name ?? plan.ClusterName };

        // Only placement turns a plan into the settings of nodes, and two steps need those as their input. So it runs three times.
        // 1. The settings of production depend on each node's role, host and ports.
        var plainNodes = Place(userPlan, request);
        var productionPlan = ProductionSettings.AddTo(userPlan, plainNodes, request);

        // 2. The record is compared with the values that the nodes would run with, which include those of production.
        var productionNodes = Place(productionPlan, request);
        var boundPlan = BoundSettings.Keep(userPlan, productionNodes, request);
        var retention = keepsRetention ? Retention.Kept(userPlan, productionNodes, request.Former.Record) : [];
        boundPlan = boundPlan with { Settings = [.. boundPlan.Settings, .. retention] };

        // 3. The kept values now count as the user's own, so they win over those of production in the published nodes.
        var finalPlan = ProductionSettings.AddTo(boundPlan, plainNodes, request);
        var finalNodes = Place(finalPlan, request);

        var nameServers = finalNodes.NameServers.Select(node => BoundSettings.Keep(node, request));
        return (finalPlan, finalNodes with { NameServers = [.. nameServers] });
    }

    private static string SettingsFileOf(BrokerNode broker, PublishTarget target)
    {
        var name = target == PublishTarget.Kubernetes ? KubernetesPublisher.PodOf(broker.Host) : broker.Name;
        return name + ".properties";
    }

    private static void CheckHosts(PublishRequest request)
    {
        if (request is { Target: PublishTarget.Hosts, Hosts.IsEmpty: true })
            throw new RocketMQSettingException("--publish hosts: --hosts is missing; allowed: IPv4 addresses separated by commas");
        if (request.Hosts.All(HostAddresses.IsAddress)) return;

        // Brokers and clients must resolve a name alike, which only a cluster that runs with names has shown.
        var runsWithNames = request.Former.Record is { } record && !record.Hosts.All(HostAddresses.IsAddress);
        if (runsWithNames) return;
        throw new RocketMQSettingException(
            $"--hosts: '{string.Join(',', request.Hosts)}' is not allowed; allowed: {HostAddresses.Allowed}");
    }

    private static void CheckGroupNames(ClusterPlan plan)
    {
        var odd = plan.Groups.FirstOrDefault(static group => !PlainWords.IsPlain(group.Name));
        if (odd is null) return;
        throw new RocketMQSettingException(
            $"brokerName {odd.Name}: published files and scripts can't have this name; allowed are {PlainWords.Allowed}");
    }

    private static ClusterTopology Place(ClusterPlan plan, PublishRequest request)
    {
        var placement = UsualPlacement(plan, request);
        var placementProblem = PlacementProblem(plan, request);

        // Problems of the plan are reported before problems of its placement: the planner below names them.
        var isPlanSound = !plan.Problems(runsApache: true).Any();
        if (isPlanSound)
        {
            var refusal = RenewalRules.Problem(plan, request) ?? placementProblem;
            if (refusal is not null) throw new RocketMQSettingException(refusal);
            // A pod's name and claim follow from its group alone.
            if (HasGivenPlaces(request) && request.Target != PublishTarget.Kubernetes)
                placement = new KeptPlacement(placement, plan, request);
        }

        var topology = TopologyPlanner.Place(plan, placement, out var problems);
        if (topology is not null) return topology;
        var others = problems.Count > 1 ? $" (and {problems.Count - 1} more)" : "";
        throw new RocketMQSettingException(problems[0] + others);
    }

    /// <summary>Whether the record or the user says where some nodes run.</summary>
    private static bool HasGivenPlaces(PublishRequest request) =>
        request.Former.Record is not null || (request.Target == PublishTarget.Hosts && request.NodeHosts.Count > 0);

    private static Placement UsualPlacement(ClusterPlan plan, PublishRequest request) => request.Target switch
    {
        PublishTarget.Hosts => new HostsPlacement(request.Hosts, plan.Groups, request.PortOffset) { ImageRelease = request.Release },
        PublishTarget.Compose => new ComposePlacement(request.PortOffset) { ImageRelease = request.Release },
        _ => new KubernetesPlacement { ImageRelease = request.Release },
    };

    private static string? PlacementProblem(ClusterPlan plan, PublishRequest request)
    {
        if (request.Target == PublishTarget.Compose) return null;
        if (request.Target == PublishTarget.Kubernetes) return KubernetesPlacement.Problem(plan);
        if (!HasGivenPlaces(request)) return HostsPlacement.Problem(request.Hosts, plan);

        // A recorded group stays where it is, even on one host.
        var growing = plan.Groups.Where(group => NodeNames.Of(group).Any(node => request.Former.Record?.Find(node) is null));
        return HostsPlacement.WhyTooFew(request.Hosts, plan with { Groups = [.. growing] });
    }
}
