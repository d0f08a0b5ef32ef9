using System.Text;
using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <param name="Secrets">Those that the nodes read at their start.</param>
/// <param name="WhyBarred">Null when kubectl may read the namespace.</param>
internal sealed record KubernetesState(List<KubernetesObject> Objects, string? Owner, Dictionary<string, string> Secrets, string? WhyBarred)
{
    /// <summary>The user's overlay may have replaced the labels, and added to the names.</summary>
    public bool HasCluster => Objects.Exists(static one => one.Kind != "Pod"
        && (one.IsOfCluster || one["spec", "template"].Container.Exists
            || (one.IsClaim && one.Name.Contains(KubernetesPlacement.NameServers, StringComparison.Ordinal))));
}

internal sealed class KubernetesSite(IDeployContext context) : DeploySite
{
    public const string NodeKinds = "statefulsets,persistentvolumeclaims,pods";

    /// <summary>The options with which kubectl and Helm reach it.</summary>
    public string[] Options => context.KubeConfig is { } file ? ["--kubeconfig", file] : [];

    public OuterProgram Kubectl => ProgramOf(context, ["kubectl", .. Options]);

    public KubernetesDriver In(string name) => new(Kubectl.With("-n", name), context.Time);

    public override DeployTarget TargetOf(DeployedCluster cluster) => new KubernetesTarget(cluster);

    public override async Task<SiteState?> ReadAsync(string project)
    {
        var state = await StateAsync(project).ConfigureAwait(false);
        return state.WhyBarred is not null ? null : new(state.HasCluster, state.Owner)
        {
            NodesSecret = state.Secrets.GetValueOrDefault(PublishedSecrets.SecretVariable),
            HealthyNodes = state.Objects.Count(static one => one.IsNode && one.IsReady),
        };
    }

    public async Task<KubernetesState> StateAsync(string name)
    {
        var found = await In(name).Kubectl.AskAsync("get", NodeKinds, "-o", "json").ConfigureAwait(false);
        if (!found.IsGood)
        {
            var why = $"kubectl can't read the namespace {name}: {found.Reason}";
            return KubernetesDriver.IsBarred(found) ? new([], null, [], why) : throw Unread(why);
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
            context.Warn(doubt.Message);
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
