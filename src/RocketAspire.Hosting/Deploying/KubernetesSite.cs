using System.Text;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Kubernetes;
using RocketAspire.Clusters.Publishing.Records;

namespace RocketAspire.Hosting.Deploying;

/// <summary>What a namespace has.</summary>
/// <param name="Objects">Its sets, claims and pods.</param>
/// <param name="Secrets">Those that the nodes read at their start.</param>
/// <param name="WhyBarred">Null when kubectl may read the namespace.</param>
internal sealed record KubernetesState(List<KubernetesObject> Objects, string? Owner, Dictionary<string, string> Secrets, string? WhyBarred)
{
    /// <summary>The user's overlay may have replaced the labels, and added to the names.</summary>
    public bool HasCluster => Objects.Exists(static one => one.Kind != "Pod"
        && (one.IsOfCluster || one["spec", "template"].Container.Exists
            || (one.IsClaim && one.Name.Contains(KubernetesPlacement.NameServers, StringComparison.Ordinal))));
}

/// <summary>The Kubernetes to which Aspire deploys.</summary>
/// <param name="environments">The application's environments, which all reach this one.</param>
internal sealed class KubernetesSite(IReadOnlyList<IResource> environments, IServiceProvider services, CancellationToken token) : DeploySite
{
    public const string NodeKinds = "statefulsets,persistentvolumeclaims,pods";

    /// <summary>The options with which kubectl and Helm reach it.</summary>
    public string[] Options => HelmEnvironment.KubeConfigOf(environments[0]) is { } file ? ["--kubeconfig", file] : [];

    public OuterProgram Kubectl => ProgramOf(services, ["kubectl", .. Options], token);

    public KubernetesScope In(string name) => new(Kubectl.With("-n", name), services.GetService<TimeProvider>() ?? TimeProvider.System);

    public override DeployTarget TargetOf(DeployedCluster cluster) => new KubernetesTarget(cluster, environments);

    public override async Task<SiteState?> ReadAsync(string project)
    {
        var state = await StateAsync(project).ConfigureAwait(false);
        return state.WhyBarred is not null ? null : new(state.HasCluster, state.Owner)
        {
            NodesSecret = state.Secrets.GetValueOrDefault(PublishedSecrets.SecretVariable),
            HealthyNodes = state.Objects.Count(static one => one.IsNode && one.IsReady),
        };
    }

    /// <exception cref="RocketMQSettingException">Kubernetes doesn't answer.</exception>
    public async Task<KubernetesState> StateAsync(string name)
    {
        var found = await In(name).Kubectl.AskAsync("get", NodeKinds, "-o", "json").ConfigureAwait(false);
        if (!found.IsGood)
        {
            var why = $"kubectl can't read the namespace {name}: {found.Reason}";
            return KubernetesScope.IsBarred(found) ? new([], null, [], why) : throw Unread(why);
        }

        List<KubernetesObject> objects = [.. KubernetesObject.Parse(found.Output)["items"].Items];
        var secret = await In(name).FindAsync("secret", PodParts.SecretName).ConfigureAwait(false);
        // With ACL 1.0, a broker reads all accounts.
        var readsAll = objects.Exists(static one => one.IsNodeSet && one["spec", "template"].Container["envFrom"].Exists);
        var secrets = secret["data"].Pairs.Where(pair => readsAll || pair.Key == PublishedSecrets.SecretVariable)
            .ToDictionary(static pair => pair.Key, static pair => Encoding.UTF8.GetString(Convert.FromBase64String(pair.Value)));
        return new(objects, (await NamespaceAsync(name).ConfigureAwait(false)).Annotation(OwnerKey), secrets, null);
    }

    public static RocketMQSettingException Unread(string why) => new($"{why}; to deploy only the services, call WithoutDeployment");

    public override async Task<bool> HoldsNoMessagesAsync(FormerFolder folder)
    {
        if (folder.Record is not { Project: { } name } record) return false;
        try
        {
            return await new KubernetesStores(In(name), record).AreEmptyAsync([]).ConfigureAwait(false);
        }
        catch (RocketMQSettingException doubt)
        {
            // The plan precedes the pipeline, and Aspire's tool shows only what is logged in the pipeline.
            services.GetRequiredService<IDistributedApplicationEventing>().Subscribe<BeforePublishEvent>((_, _) =>
            {
                Log.NodeLine(services.GetRequiredService<ILogger<KubernetesSite>>(), LogLevel.Warning, doubt.Message);
                return Task.CompletedTask;
            });
            return false;
        }
    }

    public Task<KubernetesObject> NamespaceAsync(string name) => In(name).FindAsync("namespace", name);

    public async Task CreateNamespaceAsync(string name)
    {
        if ((await NamespaceAsync(name).ConfigureAwait(false)).Exists) return;
        var created = await Kubectl.AskAsync("create", "namespace", name).ConfigureAwait(false);
        // The step of another cluster may have been faster.
        if (!created.IsGood && !created.Error.Contains("AlreadyExists", StringComparison.Ordinal))
            throw new RocketMQSettingException($"kubectl can't create the namespace {name}: {created.Reason}");
    }
}
