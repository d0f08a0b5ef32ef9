using System.Buffers.Text;
using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Kubernetes;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Deploying;

/// <summary>Deploys a cluster to a namespace of its own with kubectl. Its sets restart no pod when they change.</summary>
/// <param name="environments">The application's environments, which all reach one Kubernetes.</param>
internal sealed partial class KubernetesTarget(DeployedCluster cluster, IReadOnlyList<IResource> environments) : DeployTarget(cluster)
{
    /// <summary>Between two waits, the step looks whether the Job has failed.</summary>
    private const string OneWait = "--timeout=15s";

    private static readonly string WholeWait = $"--timeout={WorkLimit.TotalMinutes - 1}m";

    private OuterProgram _kubectl = null!;
    private string? _whyLeftAlone;

    public override string Place => "the namespace " + Cluster.Project;

    private OuterProgram InNamespace => _kubectl.With("-n", Cluster.Project);

    public override async Task DeployAsync(PipelineStepContext context)
    {
        if (_whyLeftAlone is not null)
        {
            await WarnAsync(context, $"this deployment leaves {Cluster.Name} as it is: {_whyLeftAlone}").ConfigureAwait(false);
            return;
        }

        await ShowAsync(context, $"Applying {Cluster.Name} to {Place}", async () =>
        {
            await CreateNamespaceAsync(Cluster.Project).ConfigureAwait(false);
            await _kubectl.DemandAsync("annotate", "--overwrite", "namespace", Cluster.Project, $"{OwnerKey}={Cluster.Application.Mark}")
                .ConfigureAwait(false);
            // Kubernetes doesn't run a Job again while it keeps a finished one of that name.
            if (JobName() is { } job) await InNamespace.DemandAsync("delete", job, "--ignore-not-found").ConfigureAwait(false);
            await InNamespace.DemandAsync("apply", "-k", Cluster.Folder).ConfigureAwait(false);
        }).ConfigureAwait(false);
        await DemandCurrentAsync().ConfigureAwait(false);
        await ShowAsync(context, $"Waiting for the nodes and the set-up of {Cluster.Name}", AwaitAsync).ConfigureAwait(false);

        foreach (var environment in environments)
        {
            var name = await HelmEnvironment.NamespaceOfAsync(environment, context.CancellationToken).ConfigureAwait(false);
            await CreateNamespaceAsync(name).ConfigureAwait(false);
            await _kubectl.DemandAsync("label", "--overwrite", "namespace", name, NetworkRules.LabelOf(Cluster.Project) + "=true")
                .ConfigureAwait(false);
        }
    }

    protected override async Task LookAsync(PipelineStepContext context)
    {
        _kubectl = HelmEnvironment.KubeConfigOf(environments[0]) is { } file
            ? ProgramOf(context, "kubectl", "--kubeconfig", file)
            : ProgramOf(context, "kubectl");
        var found = await InNamespace.AskAsync("get", "statefulsets,persistentvolumeclaims", "-o", "name").ConfigureAwait(false);
        if (!found.IsGood)
        {
            // A pipeline that deploys only the services may have Helm alone, or no rights in this namespace.
            var isBarred = found.Error.Contains("Forbidden", StringComparison.Ordinal) || found.IsMissing;
            _whyLeftAlone = isBarred && Cluster.Former.Record is not null ? $"kubectl can't read {Place}: {found.Reason}"
                : throw new RocketMQSettingException(
                    $"kubectl can't read {Place}: {found.Reason}; to deploy only the services, call WithoutDeployment on {Cluster.Name}");
            return;
        }

        if (ProgramAnswer.Lines(found.Output).Length == 0) return;
        var path = "{.metadata.annotations." + OwnerKey.Replace(".", @"\.", StringComparison.Ordinal) + "}";
        var annotation = await _kubectl.AskAsync("get", "namespace", Cluster.Project, "-o", "jsonpath=" + path).ConfigureAwait(false);
        var owner = annotation.IsGood ? annotation.Output.Trim() : "";
        var takeOver = $"kubectl annotate --overwrite namespace {Cluster.Project} {OwnerKey}={Cluster.Application.Mark}";
        if (owner.Length > 0 && !Cluster.Application.Owns(owner))
        {
            throw new RocketMQSettingException(
                $"{Place} belongs to {owner}; give this cluster another name in AddRocketMQ. After a renaming, run {takeOver}");
        }

        DemandKnownSecrets(Place);
        var secret = await InNamespace.AskAsync(
            "get", "secret", PodParts.SecretName, "-o", $"jsonpath={{.data.{PublishedSecrets.SecretVariable}}}").ConfigureAwait(false);
        if (secret.IsGood && secret.Output.Trim() is { Length: > 0 } encoded && Base64.IsValid(encoded))
            DemandKnownNodesSecret(Place, Encoding.UTF8.GetString(Convert.FromBase64String(encoded)));

        // The user's overlay may stand on the folder, and an apply would undo it.
        if (owner.Length == 0) _whyLeftAlone = $"it was applied by hand; to let deployments apply its folder, run {takeOver}";
        else DemandKnownNodes(Place, await NodePodsAsync().ConfigureAwait(false), static node => KubernetesPublisher.PodOf(node.Host));
    }

    /// <summary>The pods of name servers and brokers, with the revisions that they run.</summary>
    private async Task<List<(string Name, string? Revision)>> NodePodsAsync()
    {
        const string Revision = $".spec.containers[0].env[?(@.name=='{Publication.RevisionVariable}')].value";
        const string OfSets = "app.kubernetes.io/name=rocketmq,statefulset.kubernetes.io/pod-name";
        var pods = await InNamespace.DemandAsync(
            "get", "pods", "-l", OfSets, "-o", $"jsonpath={{range .items[*]}}{{.metadata.name}}={{{Revision}}} {{end}}")
            .ConfigureAwait(false);
        return
        [
            .. pods.Split(' ', StringSplitOptions.TrimEntries).Select(static pod => pod.Split('='))
                .Where(static pair => pair.Length == 2).Select(static pair => (pair[0], (string?)pair[1])),
        ];
    }

    private async Task CreateNamespaceAsync(string name)
    {
        var found = await _kubectl.DemandAsync("get", "namespace", name, "--ignore-not-found", "-o", "name").ConfigureAwait(false);
        if (found.Trim().Length > 0) return;
        var created = await _kubectl.AskAsync("create", "namespace", name).ConfigureAwait(false);
        // The step of another cluster may have been faster.
        if (!created.IsGood && !created.Error.Contains("AlreadyExists", StringComparison.Ordinal))
            throw new RocketMQSettingException($"kubectl can't create the namespace {name}: {created.Reason}");
    }

    private async Task DemandCurrentAsync()
    {
        var running = await NodePodsAsync().ConfigureAwait(false);
        var outdated = (
            from node in Cluster.Record.Active
            let pod = KubernetesPublisher.PodOf(node.Host)
            where running.Exists(one => one.Name == pod && one.Revision != node.Revision)
            select pod).ToList();
        if (outdated.Count == 0) return;

        // Restarted nodes sign with the new account, so the others must know it first.
        if (Cluster.Record.Secrets.Contains(PublishedSecrets.FormerKeyVariable) && JobName() is { } job)
            await AwaitJobAsync(job).ConfigureAwait(false);

        var options = _kubectl.Words is [_, _, var file] ? $" --with \"kubectl --kubeconfig {file}\"" : "";
        throw MustRestart(outdated, "", options);
    }

    private async Task AwaitAsync()
    {
        if (JobName() is { } job)
        {
            // The set-up waits for each broker.
            await AwaitJobAsync(job).ConfigureAwait(false);
        }
        else
        {
            foreach (var set in Cluster.Record.Active.GroupBy(static node => node.Group ?? KubernetesPlacement.NameServers))
            {
                await InNamespace.DemandAsync("wait", WholeWait, $"--for=jsonpath={{.status.readyReplicas}}={set.Count()}",
                    "statefulset/" + set.Key).ConfigureAwait(false);
            }
        }

        if (Cluster.Record.Proxies.Count > 0)
            await InNamespace.DemandAsync("rollout", "status", WholeWait, "deployment/" + KubernetesPublisher.Proxy).ConfigureAwait(false);
    }

    private async Task AwaitJobAsync(string job)
    {
        var since = Stopwatch.GetTimestamp();
        while (!(await InNamespace.AskAsync("wait", OneWait, "--for=condition=complete", job).ConfigureAwait(false)).IsGood)
        {
            var failed = await InNamespace.DemandAsync("get", job, "-o", "jsonpath={.status.conditions[?(@.type=='Failed')].status}")
                .ConfigureAwait(false);
            if (failed.Trim() == "True")
            {
                var log = await InNamespace.AskAsync("logs", "--tail=3", job).ConfigureAwait(false);
                var lines = string.Join("; ", ProgramAnswer.Lines(log.Output));
                throw new RocketMQSettingException($"the set-up of {Cluster.Name} failed: {lines}", RocketMQSettingException.Machine);
            }

            if (Stopwatch.GetElapsedTime(since) > WorkLimit)
            {
                throw new RocketMQSettingException(
                    $"the set-up of {Cluster.Name} didn't end within {WorkLimit.TotalMinutes} minutes; see kubectl get pods -n "
                    + Cluster.Project, RocketMQSettingException.Machine);
            }
        }
    }

    /// <returns>Null when the AppHost declares nothing.</returns>
    private string? JobName()
    {
        var file = Path.Combine(Cluster.Folder, SetupJob.Name + ".yaml");
        return File.Exists(file) ? "job/" + NameOfJob().Match(File.ReadAllText(file)).Groups[1].Value : null;
    }

    [GeneratedRegex(@"^kind: Job\nmetadata:\n  name: (\S+)", RegexOptions.Multiline)]
    private static partial Regex NameOfJob();
}
