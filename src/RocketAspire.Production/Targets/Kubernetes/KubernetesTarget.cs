using System.Text.RegularExpressions;
using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing.Kubernetes;

namespace RocketAspire.Production.Targets.Kubernetes;

internal sealed partial class KubernetesTarget(DeployedCluster cluster) : DeployTarget(cluster)
{
    public override string Place => "the namespace " + Cluster.Project;

    public List<string> SetNames => [.. Cluster.Record.Active.Select(KubernetesDriver.SetOf).Distinct()];

    /// <summary>The arguments of kubectl that mark the namespace as this application's.</summary>
    public string[] Marking =>
        ["annotate", "--overwrite", "namespace", Cluster.Project, $"{DeploySite.OwnerKey}={Cluster.Application.Mark}"];

    private string OwnNamespaceAdvice => $"give this one its own with RocketMQ:{Cluster.Name}:KubernetesNamespace{NewFolderAdvice}";

    public override async Task<CheckedTarget> CheckAsync(IDeployContext context)
    {
        var site = new KubernetesSite(context);
        var state = await site.StateAsync(Cluster.Project).ConfigureAwait(false);
        if (state.WhyBarred is not null && Cluster.Former.Record is null) throw KubernetesSite.Unread(state.WhyBarred);

        var hasCluster = state.HasCluster || state.Objects.Exists(IsRecordedClaim);
        if (hasCluster)
        {
            DemandOwnMark(state.Owner, OwnNamespaceAdvice, $"{site.Kubectl.With(Marking)}");
            DemandOwnCluster(state);
        }

        var whyLeftAlone = state.WhyBarred;
        // The user's overlay may stand on the folder, and an apply would undo it.
        if (hasCluster && state.Owner is null)
            whyLeftAlone = $"it was applied by hand; to let deployments apply its folder, run {site.Kubectl.With(Marking)}";
        if (whyLeftAlone is null) await DemandFreeNamesAsync(site).ConfigureAwait(false);

        var releases = new HelmReleases(context, Cluster);
        var problem = await releases.ProblemAsync().ConfigureAwait(false);
        if (problem is not null) throw new RocketMQSettingException(problem);
        return new CheckedKubernetes(this, context, site, releases, whyLeftAlone);
    }

    public override async Task AdmitServicesAsync(IDeployContext context)
    {
        var releases = new HelmReleases(context, Cluster);
        string? problem;
        try
        {
            problem = await releases.ProblemAsync().ConfigureAwait(false);
        }
        catch (RocketMQSettingException)
        {
            // A deployment of the services alone needs no kubectl that works.
            return;
        }

        if (problem is not null) throw new RocketMQSettingException(problem);
    }

    protected override async Task RunSetupAsync(IDeployContext context, bool keepsRights, Func<string, Task> onLine)
    {
        var driver = new KubernetesSite(context).In(Cluster.Project);
        var manifest = Cluster.Content.SetupJob!.OfDeployment(keepsRights ? [(KeepsRightsVariable, "yes")] : []);
        var watch = new KubernetesWatch(driver, Cluster, [.. SetNames, SetupJob.Name], onLine);
        var log = await new KubernetesSetup(driver, Cluster.Name, onLine).RunAsync(manifest, watch).ConfigureAwait(false);

        var mayHaveOldRights = keepsRights && Cluster.Content.Secrets.Count > 0;
        var hasLog = log.IsGood && log.Output.Length > 0;
        if (!mayHaveOldRights || hasLog) return;

        // Without the log, only a second run makes sure that no old right stays.
        await onLine(KeptRights + " until the services are replaced").ConfigureAwait(false);
        if (log.IsGood) return;
        context.Warn($"the set-up of {Cluster.Name} may have replaced secrets, but its log can't be read: {log.Reason}");
    }

    [GeneratedRegex(@"^kind: (\w+)\nmetadata:\n  name: ""?([\w.-]+)", RegexOptions.Multiline)]
    private static partial Regex ManifestHead();

    /// <summary>A restored claim may have no label, so only its name tells that it is the cluster's.</summary>
    private bool IsRecordedClaim(KubernetesObject one) => one.IsClaim && Cluster.Record.Nodes.Any(node => node.Volume == one.Name);

    private void DemandOwnCluster(KubernetesState state)
    {
        DemandKnownSecrets();
        DemandSecretsOfNodes(state.Secrets);

        // The start leaves a cluster without a mark as it is.
        if (state.Owner is null) return;
        var pods = state.Objects.Where(static one => one.IsNode);
        DemandKnownNodes(pods.Select(static pod => (pod.Name, (string?)pod.Revision)), KubernetesDriver.PodOf);
    }

    private async Task DemandFreeNamesAsync(KubernetesSite site)
    {
        var heads = Cluster.Content.Files.SelectMany(static file => ManifestHead().Matches(file.Text));
        var names = heads.Select(static head => head.Result("$1/$2"));
        var found = await site.In(Cluster.Project).FindAsync([.. names]).ConfigureAwait(false);
        if (found["items"].Items.FirstOrDefault(static one => !one.IsOfCluster) is not { } foreign) return;
        throw new RocketMQSettingException(
            $"{Cluster.Name} would overwrite the {foreign.Kind} {foreign.Name} of another application in {Place}; {OwnNamespaceAdvice}");
    }
}
