using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing.Kubernetes;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>Starts a cluster in a namespace that has passed the check. Its sets restart no pod when they change.</summary>
/// <param name="whyLeftAlone">Null when the deployment may change the namespace.</param>
internal sealed class CheckedKubernetes(
    KubernetesTarget target, IDeployContext context, KubernetesSite site, HelmReleases releases, string? whyLeftAlone)
    : CheckedTarget
{
    protected override DeployTarget Target => target;

    private KubernetesDriver Driver => site.In(Cluster.Project);

    private bool HasSetup => Cluster.Content.SetupJob is not null;

    public override async Task<CheckedTarget> RemoveEmptyNodesAsync()
    {
        await context.ShowAsync($"Removing the empty nodes of {Cluster.Name}", RemoveFormerObjectsAsync).ConfigureAwait(false);
        // The start reads the pods by itself.
        return this;
    }

    public override async Task<StartResult> StartAsync(bool keepsRights)
    {
        if (whyLeftAlone is not null)
        {
            context.Warn($"this deployment leaves {Cluster.Name} as it is: {whyLeftAlone}");
            return StartResult.NothingLeft;
        }

        await context.ShowAsync($"Applying {Cluster.Name} to {Place}", ApplyAsync).ConfigureAwait(false);
        await DemandCurrentPodsAsync().ConfigureAwait(false);

        // The set-up waits for each broker.
        var result = StartResult.NothingLeft;
        if (HasSetup) result = await target.SetUpAsync(context, keepsRights).ConfigureAwait(false);
        else await context.ShowAsync($"Waiting for the nodes of {Cluster.Name}", AwaitNodesAsync).ConfigureAwait(false);

        if (Cluster.Record.Proxies.Count > 0)
            await context.ShowAsync($"Waiting for the proxy of {Cluster.Name}", AwaitProxyAsync).ConfigureAwait(false);

        await releases.AdmitAsync().ConfigureAwait(false);
        var warnings = await releases.SecondSetsAsync().ConfigureAwait(false);
        foreach (var warning in warnings) context.Warn(warning);
        return result;
    }

    private static string[] Scaling(KubernetesObject set, string replicas) =>
        ["scale", "statefulset/" + set.Name, "--replicas=" + replicas];

    private async Task RemoveFormerObjectsAsync()
    {
        if (whyLeftAlone is not null) throw NoLongerEmpty();
        var former = $"{KubernetesDriver.OfCluster},app.kubernetes.io/instance={Cluster.Former.Record!.Name}";
        await StopEmptyNodesAsync(former).ConfigureAwait(false);

        const string Kinds = "statefulsets,deployments,jobs,configmaps,poddisruptionbudgets";
        await Driver.Patient.DemandAsync("delete", Kinds, "-l", former, "--cascade=foreground").ConfigureAwait(false);

        // A new load balancer would get another address.
        var exceptProxy = Cluster.Record.Proxies.Count > 0 ? $",{PodParts.ComponentLabel}!={KubernetesPublisher.Proxy}" : "";
        await Driver.Patient.DemandAsync("delete", "services", "-l", former + exceptProxy).ConfigureAwait(false);
        await Driver.Kubectl.DemandAsync("delete", "secret", PodParts.SecretName, PodParts.TlsSecretName, "--ignore-not-found")
            .ConfigureAwait(false);
    }

    private async Task StopEmptyNodesAsync(string selector)
    {
        var sets = await Driver.ListAsync("statefulsets", "-l", selector).ConfigureAwait(false);
        var pods = await Driver.ListAsync("pods", "-l", selector).ConfigureAwait(false);
        try
        {
            foreach (var set in sets) await Driver.Kubectl.DemandAsync(Scaling(set, "0")).ConfigureAwait(false);
            await Driver.Patient.DemandAsync("delete", "pods", "-l", selector + ",statefulset.kubernetes.io/pod-name", "--ignore-not-found")
                .ConfigureAwait(false);
            var isEmpty = await new KubernetesStores(Driver, Cluster.Former.Record!).AreEmptyAsync(pods).ConfigureAwait(false);
            if (!isEmpty) throw NoLongerEmpty();
        }
        catch
        {
            foreach (var set in sets) await Driver.Cleanup.DemandAsync(Scaling(set, set["spec", "replicas"].Text)).ConfigureAwait(false);
            throw;
        }
    }

    private async Task ApplyAsync()
    {
        await site.CreateNamespaceAsync(Cluster.Project).ConfigureAwait(false);
        await site.Kubectl.DemandAsync(target.Marking).ConfigureAwait(false);
        await KubernetesSetup.RemoveJobsAsync(Driver).ConfigureAwait(false);
        await Driver.Patient.DemandAsync("apply", "-l", "!" + SetupJob.FolderLabel, "-k", Cluster.Folder).ConfigureAwait(false);

        var objects = await Driver.ListAsync("statefulsets,pods").ConfigureAwait(false);
        var sets = objects.FindAll(one => one.IsNodeSet && target.SetNames.Contains(one.Name));
        foreach (var set in sets)
        {
            var pods = objects.FindAll(one => one.IsNode && one.Component == set.Name);
            var hasUnstartedPod = pods.Exists(static pod => pod.Phase == "Pending");
            if (hasUnstartedPod) await ReplaceUnstartedAsync(set).ConfigureAwait(false);

            var hasAllPods = pods.Count >= set["spec", "replicas"].Number;
            if (!hasAllPods) await WakeControllerAsync(set).ConfigureAwait(false);
        }
    }

    /// <summary>A set keeps the pods of its former template. One that never started needs no rolling restart.</summary>
    private async Task ReplaceUnstartedAsync(KubernetesObject set)
    {
        var name = "statefulset/" + set.Name;
        var seen = "--for=jsonpath={.status.observedGeneration}=" + set["metadata", "generation"].Text;
        // A controller that can't create a pod may leave the status as it is. The wait for the nodes then names the reason.
        await Driver.Kubectl.AskAsync("wait", seen, name, KubernetesDriver.OneWait).ConfigureAwait(false);

        var current = await Driver.GetAsync(name).ConfigureAwait(false);
        var template = current["status", "updateRevision"];
        if (!template.Exists) return;
        var outdated = $"{KubernetesDriver.OfCluster},{PodParts.ComponentLabel}={set.Name},controller-revision-hash!={template.Text}";
        await Driver.Patient.DemandAsync("delete", "pods", "-l", outdated, "--field-selector", "status.phase=Pending")
            .ConfigureAwait(false);
    }

    /// <summary>After refusals by a quota, the controller pauses for up to 16 minutes, unless the set changes.</summary>
    private async Task WakeControllerAsync(KubernetesObject set)
    {
        var stamp = $"rocketaspire.retried={Driver.Time.GetUtcNow():O}";
        await Driver.Kubectl.DemandAsync("annotate", "--overwrite", "statefulset/" + set.Name, stamp).ConfigureAwait(false);
    }

    private async Task DemandCurrentPodsAsync()
    {
        var pods = await Driver.ListAsync("pods").ConfigureAwait(false);
        List<string> outdated = [];
        foreach (var node in Cluster.Record.Active)
        {
            var name = KubernetesDriver.PodOf(node);
            if (pods.Exists(pod => pod.Name == name && pod.Revision != node.Revision)) outdated.Add(name);
        }

        if (outdated.Count == 0) return;

        // Restarted nodes sign with the new account, so the others must know it first.
        if (Cluster.Record.RotatesSecret && HasSetup) await target.SetUpAsync(context, keepsRights: true).ConfigureAwait(false);

        var options = site.Options.Length == 0 ? "" : " --with " + site.Kubectl.AsArgument();
        throw MustRestart(outdated, "", options);
    }

    private async Task AwaitNodesAsync(Func<string, Task> report)
    {
        var watch = new KubernetesWatch(Driver, Cluster, target.SetNames, report);
        foreach (var (set, count) in Cluster.Record.Active.CountBy(KubernetesDriver.SetOf))
        {
            var name = "statefulset/" + set;
            var ready = $"--for=jsonpath={{.status.readyReplicas}}={count}";
            await watch.UntilAsync(["wait", ready, name], () => HasReadyPodsAsync(name, count)).ConfigureAwait(false);
        }
    }

    private async Task<bool> HasReadyPodsAsync(string name, int count)
    {
        var set = await Driver.GetAsync(name).ConfigureAwait(false);
        return set["status", "readyReplicas"].Number == count;
    }

    private Task AwaitProxyAsync(Func<string, Task> report)
    {
        var watch = new KubernetesWatch(Driver, Cluster, [KubernetesPublisher.Proxy], report);
        return watch.UntilAsync(["rollout", "status", "deployment/" + KubernetesPublisher.Proxy]);
    }
}
