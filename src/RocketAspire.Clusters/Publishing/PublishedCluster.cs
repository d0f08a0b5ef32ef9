using RocketAspire.Hosting.Publishing.Compose;
using RocketAspire.Hosting.Publishing.Hosts;
using RocketAspire.Hosting.Publishing.Kubernetes;
using RocketAspire.Hosting.Topology;

namespace RocketAspire.Hosting.Publishing;

/// <summary>The files of a published cluster, in memory.</summary>
/// <param name="Files">Every file, in a fixed order: the same cluster gives the same bytes.</param>
/// <param name="Summary">What was written, a few lines.</param>
/// <param name="NextStep">What to do with it; <c>{folder}</c> stands for where it is.</param>
internal sealed record PublishedCluster(IReadOnlyList<PublishedFile> Files, IReadOnlyList<string> Summary, string NextStep)
{
    /// <summary>The name servers as clients outside the cluster find them: <c>host:port;host:port</c>.</summary>
    public required string NameServers { get; init; }

    /// <summary>The environment that alone knows these names; null when they are addresses, which all clients reach.</summary>
    public PublishTarget? KnownIn { get; init; }

    /// <summary>The lines of the summary about accounts, differences from a local run, and settings.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Where those clients find the proxy for gRPC; null without one.</summary>
    public string? Proxy { get; init; }

    /// <summary>Where they find its remoting port; null when they can't reach one.</summary>
    public string? ProxyRemoting { get; init; }

    /// <exception cref="RocketMQSettingException">The plan could not work, or not there.</exception>
    public static PublishedCluster Make(PublishRequest request, ClusterPlan plan)
    {
        plan = ProductionSettings.AddTo(plan, Place(plan, request), request);
        var topology = Place(plan, request);
        if (PublishReview.Problem(topology, request.Release) is { } problem) throw new RocketMQSettingException(problem);
        var cluster = new Publication(plan, topology, request, broker =>
            (request.Target == PublishTarget.Kubernetes ? KubernetesPublisher.PodOf(broker.Host) : broker.Name) + ".properties");
        var made = request.Target switch
        {
            PublishTarget.Hosts => HostsPublisher.Make(cluster),
            PublishTarget.Compose => ComposePublisher.Make(cluster),
            _ => KubernetesPublisher.Make(cluster),
        };
        List<string> notes = [.. PublishReview.Notes(cluster)];
        return made with { Files = [.. made.Files, .. cluster.CommonFiles()], Summary = [.. made.Summary, .. notes], Notes = notes };
    }

    private static ClusterTopology Place(ClusterPlan plan, PublishRequest request)
    {
        var release = request.Release;
        var (placement, problem) = request.Target switch
        {
            PublishTarget.Hosts => (
                (Placement)new HostsPlacement(request.Hosts, plan.Groups, request.PortOffset) { ImageRelease = release },
                HostsPlacement.Problem(request.Hosts, plan)),
            PublishTarget.Compose => (new ComposePlacement(request.PortOffset) { ImageRelease = release }, null),
            _ => (new KubernetesPlacement { ImageRelease = release }, KubernetesPlacement.Problem(plan)),
        };
        // Problems of the plan are reported before problems of its placement.
        if (problem is not null && !plan.Problems().Any()) throw new RocketMQSettingException(problem);
        return TopologyPlanner.Place(plan, placement, out var problems)
            ?? throw new RocketMQSettingException(problems[0] + (problems.Count > 1 ? $" (and {problems.Count - 1} more)" : ""));
    }
}
