using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing.Kubernetes;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>
/// Finds the services of earlier deployments. Helm replaces a release of the same name and namespace, whichever Aspire environment has
/// installed it, and leaves one in another namespace running.
/// </summary>
/// <remarks>Only a release with a fixed name gets the annotation of its environment, and <c>WithoutDeployment</c> writes none.</remarks>
internal sealed class HelmReleases(IDeployContext context, DeployedCluster cluster)
{
    /// <summary>With the name of a release behind it: the annotation of its namespace that names its Aspire environment.</summary>
    private const string EnvironmentKey = "rocketaspire.release/";

    private readonly KubernetesSite _site = new(context);

    private string Own => cluster.Application.Environment;

    private string ClientLabel => NetworkRules.LabelOf(cluster.Project) + "=true";

    /// <returns>Why Helm must not deploy the services; null when it may.</returns>
    public async Task<string?> ProblemAsync()
    {
        // Aspire asks for a missing parameter before the check that precedes the first change.
        if (await context.HelmReleasesAsync().ConfigureAwait(false) is not { } known) return null;
        var releases = Named(known);
        var ownNamespace = $"give {Own} its own namespace in the AppHost: WithHelm(helm => helm.WithNamespace(...))";
        foreach (var (space, name, isFixed) in releases)
        {
            var workloads = await WorkloadsAsync(space).ConfigureAwait(false);
            var own = releases.Where(release => release.Namespace == space).Select(static release => release.Name);
            if (workloads.Find(one => IsService(one) && !own.Contains(ReleaseOf(one))) is { } taken)
            {
                return $"{taken.Name} in the namespace {space} belongs to the Helm release {ReleaseOf(taken)}, so Helm would refuse the "
                    + $"release {name}; {ownNamespace}";
            }

            if (!isFixed || !workloads.Exists(one => ReleaseOf(one) == name)) continue;
            var owners = await EnvironmentsOfAsync(space, name).ConfigureAwait(false);
            if (owners.Count == 0 || owners.Contains(Own)) continue;
            return $"Helm would replace the services of {owners[0]} in the release {name} of the namespace {space}; {ownNamespace}. "
                + $"If they are those of {Own}, run {_site.Kubectl.With(Marking(space, name))}";
        }

        return null;
    }

    /// <summary>Lets the services through the cluster's NetworkPolicy, and notes whose they are.</summary>
    public async Task AdmitAsync()
    {
        foreach (var (space, name, isFixed) in await OwnReleasesAsync().ConfigureAwait(false))
        {
            await _site.CreateNamespaceAsync(space).ConfigureAwait(false);
            await _site.Kubectl.DemandAsync("label", "--overwrite", "namespace", space, ClientLabel).ConfigureAwait(false);
            if (isFixed) await _site.Kubectl.DemandAsync(Marking(space, name)).ConfigureAwait(false);
        }
    }

    /// <returns>A warning for each release that runs these services in another namespace which the cluster admits.</returns>
    public async Task<List<string>> SecondSetsAsync()
    {
        var own = (await OwnReleasesAsync().ConfigureAwait(false)).Select(static release => release.Namespace);
        var admitted = await _site.In(cluster.Project).FindAsync("namespaces", "-l", ClientLabel).ConfigureAwait(false);
        List<string> warnings = [];
        foreach (var space in admitted["items"].Items.Select(static one => one.Name).Except(own))
        {
            var workloads = await WorkloadsAsync(space).ConfigureAwait(false);
            foreach (var set in workloads.Where(one => IsService(one) && one["spec", "replicas"].Number > 0).GroupBy(ReleaseOf))
            {
                var names = string.Join(", ", set.Select(static one => one.Component));
                var removal = _site.Kubectl with { Words = ["helm", .. _site.Options, "uninstall", set.Key, "-n", space] };
                warnings.Add($"a second set of services keeps running in the namespace {space}, which {cluster.Name} admits: {names}; "
                    + $"if it is a former deployment of {Own}, it shares the consumer groups, so remove it with {removal}");
            }
        }

        return warnings;
    }

    private static string ReleaseOf(KubernetesObject workload) => workload.Annotation("meta.helm.sh/release-name") ?? "";

    private string[] Marking(string space, string release) =>
        ["annotate", "--overwrite", "namespace", space, $"{EnvironmentKey}{release}={Own}"];

    /// <summary>Aspire names a workload after its resource and its kind, and not after the release.</summary>
    private bool IsService(KubernetesObject workload) => ReleaseOf(workload).Length > 0
        && cluster.Services.Any(service => workload.Name.Equals($"{service}-{workload.Kind}", StringComparison.OrdinalIgnoreCase));

    private async Task<List<KubernetesObject>> WorkloadsAsync(string space)
    {
        var list = await _site.In(space).FindAsync("deployments,statefulsets", "-l", "app.kubernetes.io/managed-by=Helm")
            .ConfigureAwait(false);
        return [.. list["items"].Items];
    }

    private async Task<List<(string Namespace, string Name, bool IsFixed)>> OwnReleasesAsync()
    {
        var releases = await context.HelmReleasesAsync().ConfigureAwait(false);
        return Named(releases ?? throw new RocketMQSettingException("the parameter that names the services' Helm release has no value"));
    }

    private List<(string Namespace, string Name, bool IsFixed)> Named(IEnumerable<ServicesRelease> releases) =>
        [.. releases.Select(release => (release.Namespace, release.Name ?? Own, release.Name is not null))];

    /// <summary>Deployments up to 0.3.0 left no annotation. There, the owners of the clusters that admit the namespace tell it.</summary>
    private async Task<List<string>> EnvironmentsOfAsync(string space, string release)
    {
        var found = await _site.NamespaceAsync(space).ConfigureAwait(false);
        if (found.Annotation(EnvironmentKey + release) is { } noted) return [noted];
        var prefix = NetworkRules.LabelOf("");
        List<string> owners = [];
        foreach (var (key, _) in found["metadata", "labels"].Pairs.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            var mark = (await _site.NamespaceAsync(key[prefix.Length..]).ConfigureAwait(false)).Annotation(DeploySite.OwnerKey);
            if (DeployedApplication.EnvironmentOf(mark ?? "") is not { } environment) continue;
            // The clusters of other AppHosts may admit the same namespace.
            if (cluster.Application.Owns(string.Join('/', mark!.Split('/').Select((part, at) => at == 1 ? Own : part))))
                owners.Add(environment);
        }

        return owners;
    }
}
