using System.Text.RegularExpressions;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Kubernetes;
using RocketAspire.Clusters.Publishing.Records;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Deploying;

/// <summary>Deploys a cluster to a namespace of its own with kubectl. Its sets restart no pod when they change.</summary>
/// <param name="environments">The application's environments, which all reach one Kubernetes.</param>
internal sealed partial class KubernetesTarget(DeployedCluster cluster, IReadOnlyList<IResource> environments) : DeployTarget(cluster)
{
    // Each step connects with its own cancellation.
    private KubernetesSite _site = null!;
    private string? _whyLeftAlone;

    public override string Place => "the namespace " + Cluster.Project;

    private KubernetesScope Scope => _site.In(Cluster.Project);

    private HelmReleases Releases => new(_site, environments, Cluster);

    private List<string> SetNames => [.. Cluster.Record.Active.Select(SetOf).Distinct()];

    private string[] Marking =>
        ["annotate", "--overwrite", "namespace", Cluster.Project, $"{DeploySite.OwnerKey}={Cluster.Application.Mark}"];

    public override async Task CheckAsync(PipelineStepContext context)
    {
        Connect(context);
        var state = await _site.StateAsync(Cluster.Project).ConfigureAwait(false);
        _whyLeftAlone = state.WhyBarred;
        if (state.WhyBarred is not null && Cluster.Former.Record is null) throw KubernetesSite.Unread(state.WhyBarred);
        // A restored claim may have no label.
        var hasClaims = state.Objects.Exists(one => one.IsClaim && Cluster.Record.Nodes.Any(node => node.Volume == one.Name));
        if (state.HasCluster || hasClaims) DemandOwnCluster(state);
        if (_whyLeftAlone is null) await DemandFreeNamesAsync().ConfigureAwait(false);
        if (await Releases.ProblemAsync().ConfigureAwait(false) is { } problem) throw new RocketMQSettingException(problem);
    }

    public override async Task AdmitServicesAsync(PipelineStepContext context)
    {
        Connect(context);
        string? problem;
        try
        {
            problem = await Releases.ProblemAsync().ConfigureAwait(false);
        }
        catch (RocketMQSettingException)
        {
            // A deployment of the services alone needs no kubectl that works.
            return;
        }

        if (problem is not null) throw new RocketMQSettingException(problem);
    }

    public override Task RemoveEmptyNodesAsync(PipelineStepContext context) =>
        ShowAsync(context, $"Removing the empty nodes of {Cluster.Name}", async () =>
        {
            if (_whyLeftAlone is not null) throw NoLongerEmpty();
            var former = $"{KubernetesScope.OfCluster},app.kubernetes.io/instance={Cluster.Former.Record!.Name}";
            await StopEmptyNodesAsync(former).ConfigureAwait(false);
            const string Kinds = "statefulsets,deployments,jobs,configmaps,poddisruptionbudgets";
            await Scope.Patient.DemandAsync("delete", Kinds, "-l", former, "--cascade=foreground").ConfigureAwait(false);
            // A new load balancer would get another address.
            var kept = Cluster.Record.Proxies.Count > 0 ? $",{PodParts.ComponentLabel}!={KubernetesPublisher.Proxy}" : "";
            await Scope.Patient.DemandAsync("delete", "services", "-l", former + kept).ConfigureAwait(false);
            await Scope.Kubectl.DemandAsync("delete", "secret", PodParts.SecretName, PodParts.TlsSecretName, "--ignore-not-found")
                .ConfigureAwait(false);
        });

    public override async Task DeployAsync(PipelineStepContext context, bool keepsRights)
    {
        if (_whyLeftAlone is not null)
        {
            await WarnAsync(context, $"this deployment leaves {Cluster.Name} as it is: {_whyLeftAlone}").ConfigureAwait(false);
            return;
        }

        await ShowAsync(context, $"Applying {Cluster.Name} to {Place}", ApplyAsync).ConfigureAwait(false);
        await DemandCurrentAsync(context).ConfigureAwait(false);
        // The set-up waits for each broker.
        if (Cluster.Content.SetupJob is not null) await SetUpAsync(context, keepsRights).ConfigureAwait(false);
        else await ShowAsync(context, $"Waiting for the nodes of {Cluster.Name}", AwaitNodesAsync).ConfigureAwait(false);
        if (Cluster.Record.Proxies.Count > 0)
            await ShowAsync(context, $"Waiting for the proxy of {Cluster.Name}", AwaitProxyAsync).ConfigureAwait(false);

        await Releases.AdmitAsync().ConfigureAwait(false);
        foreach (var warning in await Releases.SecondSetsAsync().ConfigureAwait(false))
            await WarnAsync(context, warning).ConfigureAwait(false);
    }

    protected override async Task RunSetupAsync(PipelineStepContext context, bool keepsRights, Func<string, Task> onLine)
    {
        Connect(context);
        var manifest = Cluster.Content.SetupJob!.OfDeployment(keepsRights ? [(KeepsRightsVariable, "yes")] : []);
        var watch = new KubernetesWatch(Scope, Cluster, [.. SetNames, SetupJob.Name], onLine);
        var log = await new KubernetesSetup(Scope, Cluster.Name, onLine).RunAsync(manifest, watch).ConfigureAwait(false);
        if (!keepsRights || Cluster.Content.Secrets.Count == 0 || log is { IsGood: true, Output.Length: > 0 }) return;

        // Without the log, only a second run makes sure that no old right stays.
        await onLine(KeptRights + " until the services are replaced").ConfigureAwait(false);
        if (log.IsGood) return;
        await WarnAsync(context, $"the set-up of {Cluster.Name} may have replaced secrets, but its log can't be read: {log.Reason}")
            .ConfigureAwait(false);
    }

    private static string SetOf(RecordedNode node) => node.Group ?? KubernetesPlacement.NameServers;

    private static string PodOf(RecordedNode node) => KubernetesPublisher.PodOf(node.Host);

    [GeneratedRegex(@"^kind: (\w+)\nmetadata:\n  name: ""?([\w.-]+)", RegexOptions.Multiline)]
    private static partial Regex ManifestHead();

    private string OwnNamespaceAdvice() => $"give this one its own with RocketMQ:{Cluster.Name}:KubernetesNamespace"
        + (Cluster.Former.Record is null ? "" : ", and deploy with -o into a new folder");

    private void Connect(PipelineStepContext context) => _site = new(environments, context.Services, context.CancellationToken);

    private void DemandOwnCluster(KubernetesState state)
    {
        var takeOver = _site.Kubectl.With(Marking);
        if (state.Owner is { } owner && !Cluster.Application.Owns(owner))
        {
            throw new RocketMQSettingException(
                $"{Place} belongs to {owner}; {OwnNamespaceAdvice()}"
                + (Cluster.Application.HasEnvironmentOf(owner) ? $". If you have renamed the AppHost, run {takeOver}" : ""));
        }

        DemandKnownSecrets();
        DemandSecretsOfNodes(state.Secrets);
        // The user's overlay may stand on the folder, and an apply would undo it.
        if (state.Owner is null) _whyLeftAlone = $"it was applied by hand; to let deployments apply its folder, run {takeOver}";
        else DemandKnownNodes(state.Objects.Where(static one => one.IsNode).Select(static pod => (pod.Name, (string?)pod.Revision)), PodOf);
    }

    private async Task DemandFreeNamesAsync()
    {
        var names = Cluster.Content.Files.SelectMany(static file => ManifestHead().Matches(file.Text))
            .Select(static head => head.Result("$1/$2"));
        var found = await Scope.FindAsync([.. names]).ConfigureAwait(false);
        if (found["items"].Items.FirstOrDefault(static one => !one.IsOfCluster) is not { } foreign) return;
        throw new RocketMQSettingException(
            $"{Cluster.Name} would overwrite the {foreign.Kind} {foreign.Name} of another application in {Place}; {OwnNamespaceAdvice()}");
    }

    private async Task StopEmptyNodesAsync(string selector)
    {
        var sets = await Scope.ListAsync("statefulsets", "-l", selector).ConfigureAwait(false);
        var pods = await Scope.ListAsync("pods", "-l", selector).ConfigureAwait(false);
        try
        {
            foreach (var set in sets) await Scope.Kubectl.DemandAsync(Scaling(set, "0")).ConfigureAwait(false);
            await Scope.Patient.DemandAsync("delete", "pods", "-l", selector + ",statefulset.kubernetes.io/pod-name", "--ignore-not-found")
                .ConfigureAwait(false);
            if (!await new KubernetesStores(Scope, Cluster.Former.Record!).AreEmptyAsync(pods).ConfigureAwait(false)) throw NoLongerEmpty();
        }
        catch
        {
            foreach (var set in sets) await Scope.Cleanup.DemandAsync(Scaling(set, set["spec", "replicas"].Text)).ConfigureAwait(false);
            throw;
        }

        static string[] Scaling(KubernetesObject set, string replicas) => ["scale", "statefulset/" + set.Name, "--replicas=" + replicas];
    }

    private async Task ApplyAsync()
    {
        await _site.CreateNamespaceAsync(Cluster.Project).ConfigureAwait(false);
        await _site.Kubectl.DemandAsync(Marking).ConfigureAwait(false);
        await KubernetesSetup.RemoveJobsAsync(Scope).ConfigureAwait(false);
        await Scope.Patient.DemandAsync("apply", "-l", "!" + SetupJob.FolderLabel, "-k", Cluster.Folder).ConfigureAwait(false);
        var objects = await Scope.ListAsync("statefulsets,pods").ConfigureAwait(false);
        foreach (var set in objects.Where(one => one.IsNodeSet && SetNames.Contains(one.Name)))
        {
            var pods = objects.FindAll(one => one.IsNode && one.Component == set.Name);
            if (pods.Exists(static pod => pod.Phase == "Pending")) await ReplaceUnstartedAsync(set).ConfigureAwait(false);
            if (pods.Count >= set["spec", "replicas"].Number) continue;
            // After refusals by a quota, the controller pauses for up to 16 minutes, unless the set changes.
            var stamp = $"rocketaspire.retried={Scope.Time.GetUtcNow():O}";
            await Scope.Kubectl.DemandAsync("annotate", "--overwrite", "statefulset/" + set.Name, stamp).ConfigureAwait(false);
        }
    }

    /// <summary>A set keeps the pods of its former template. One that never started needs no rolling restart.</summary>
    private async Task ReplaceUnstartedAsync(KubernetesObject set)
    {
        var name = "statefulset/" + set.Name;
        var seen = "--for=jsonpath={.status.observedGeneration}=" + set["metadata", "generation"].Text;
        // A controller that can't create a pod may leave the status as it is. The wait for the nodes then names the reason.
        await Scope.Kubectl.AskAsync("wait", seen, name, KubernetesScope.OneWait).ConfigureAwait(false);
        var template = (await Scope.GetAsync(name).ConfigureAwait(false))["status", "updateRevision"];
        if (!template.Exists) return;
        var outdated = $"{KubernetesScope.OfCluster},{PodParts.ComponentLabel}={set.Name},controller-revision-hash!={template.Text}";
        await Scope.Patient.DemandAsync("delete", "pods", "-l", outdated, "--field-selector", "status.phase=Pending").ConfigureAwait(false);
    }

    private async Task DemandCurrentAsync(PipelineStepContext context)
    {
        var pods = await Scope.ListAsync("pods").ConfigureAwait(false);
        var outdated = Cluster.Record.Active.Where(node => pods.Exists(pod => pod.Name == PodOf(node) && pod.Revision != node.Revision))
            .Select(PodOf).ToList();
        if (outdated.Count == 0) return;

        // Restarted nodes sign with the new account, so the others must know it first.
        if (Cluster.Record.Secrets.Contains(PublishedSecrets.FormerKeyVariable) && Cluster.Content.SetupJob is not null)
            await SetUpAsync(context, keepsRights: true).ConfigureAwait(false);
        throw MustRestart(outdated, "", _site.Options is [] ? "" : " --with " + _site.Kubectl.AsArgument());
    }

    private async Task AwaitNodesAsync(Func<string, Task> report)
    {
        var watch = new KubernetesWatch(Scope, Cluster, SetNames, report);
        foreach (var (set, count) in Cluster.Record.Active.CountBy(SetOf))
        {
            var ready = $"--for=jsonpath={{.status.readyReplicas}}={count}";
            await watch.UntilAsync(["wait", ready, "statefulset/" + set], IsReadyAsync).ConfigureAwait(false);

            async Task<bool> IsReadyAsync() =>
                (await Scope.GetAsync("statefulset/" + set).ConfigureAwait(false))["status", "readyReplicas"].Number == count;
        }
    }

    private Task AwaitProxyAsync(Func<string, Task> report) => new KubernetesWatch(Scope, Cluster, [KubernetesPublisher.Proxy], report)
        .UntilAsync(["rollout", "status", "deployment/" + KubernetesPublisher.Proxy]);
}
