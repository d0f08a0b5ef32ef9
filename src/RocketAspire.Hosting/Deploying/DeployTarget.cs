using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Deploying;

/// <summary>A cluster that is deployed with its application.</summary>
/// <param name="Former">Its folder before this deployment has published into it.</param>
/// <param name="Record">What this deployment publishes.</param>
/// <param name="UnknownSecrets">The variables for the parameters of those secrets that neither the user nor the folder gives.</param>
/// <param name="Services">The names of the resources that refer to it.</param>
internal sealed record DeployedCluster(
    string Name, FormerFolder Former, ClusterRecord Record, IReadOnlyList<string> UnknownSecrets, IReadOnlyList<string> Services)
{
    /// <summary>The secret that nodes get from this publish; null without accounts.</summary>
    public string? NodesSecret { get; init; }

    public required DeployedApplication Application { get; init; }

    public string Folder => Former.Path;

    /// <summary>The Compose project, or the namespace on Kubernetes.</summary>
    public string Project => Record.Project!;
}

/// <summary>The place where a deployment starts a cluster, or finds it running.</summary>
internal abstract class DeployTarget(DeployedCluster cluster)
{
    /// <summary>The key of the label or annotation that names the application whose cluster this is.</summary>
    protected const string OwnerKey = "rocketaspire.application";

    /// <summary>A first start pulls images, and the set-up starts a JVM for each change.</summary>
    protected static readonly TimeSpan WorkLimit = TimeSpan.FromMinutes(30);

    private Task? _check;

    public string Folder => cluster.Folder;

    /// <summary>Names the Compose project or the namespace.</summary>
    public abstract string Place { get; }

    protected DeployedCluster Cluster => cluster;

    /// <summary>Looks at the target, and changes nothing. Only the first call has an effect.</summary>
    /// <exception cref="RocketMQSettingException">The target has a cluster that this deployment would harm.</exception>
    public Task CheckAsync(PipelineStepContext context) => _check ??= LookAsync(context);

    /// <summary>Returns when the cluster runs, has its declarations, and admits the services.</summary>
    /// <exception cref="RocketMQSettingException">The services must not be deployed.</exception>
    public abstract Task DeployAsync(PipelineStepContext context);

    /// <summary>Lets the services reach a cluster that the user deploys, where the cluster's own instructions can't do that.</summary>
    public virtual Task AdmitServicesAsync(PipelineStepContext context) => Task.CompletedTask;

    public static Task WarnAsync(PipelineStepContext context, string line)
    {
        Log.NodeLine(context.Logger, LogLevel.Warning, line);
        return context.ReportingStep.WarnAsync(line, context.CancellationToken);
    }

    protected abstract Task LookAsync(PipelineStepContext context);

    protected static OuterProgram ProgramOf(PipelineStepContext context, params string[] words) =>
        new(words, WorkLimit) { Runner = context.Services.GetService<CommandRunner>(), Token = context.CancellationToken };

    /// <summary>Shows the work as a task of the step.</summary>
    protected static Task ShowAsync(PipelineStepContext context, string title, Func<Task> work) => ShowAsync(context, title, _ => work());

    /// <summary>Shows the work as a task of the step. The work gets a function that reports its progress.</summary>
    protected static async Task ShowAsync(PipelineStepContext context, string title, Func<Func<string, Task>, Task> work)
    {
        var task = await context.ReportingStep.CreateTaskAsync(title, context.CancellationToken).ConfigureAwait(false);
        await using (task.ConfigureAwait(false))
        {
            try
            {
                await work(line => task.UpdateAsync(line, context.CancellationToken)).ConfigureAwait(false);
            }
            catch (RocketMQSettingException)
            {
                await task.FailAsync(title, context.CancellationToken).ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>A cluster that exists has secrets already. Only a folder that knows it may add one, for a new service.</summary>
    /// <param name="place">Names the project or namespace that has nodes or volumes.</param>
    protected void DemandKnownSecrets(string place)
    {
        if (cluster.Former.Record is not null || cluster.UnknownSecrets.Count == 0) return;
        throw new RocketMQSettingException(
            $"{place} has a cluster already, and new secrets would lock its clients out; deploy with -o into the folder that has its "
            + $"{PublishedSecrets.FileName(cluster.Record.Target)}, or set {string.Join(", ", cluster.UnknownSecrets)}");
    }

    /// <summary>Only a folder that has the running nodes' secret can change it, because the set-up signs with that one.</summary>
    protected void DemandKnownNodesSecret(string place, string running)
    {
        var folder = cluster.Former.Secrets;
        string?[] known =
        [
            cluster.NodesSecret, folder.GetValueOrDefault(PublishedSecrets.SecretVariable),
            folder.GetValueOrDefault(PublishedSecrets.FormerSecretVariable),
        ];
        if (known.Contains(running)) return;
        throw new RocketMQSettingException(
            $"{place} runs with other secrets than this deployment has; deploy with -o into the folder that has its "
            + $"{PublishedSecrets.FileName(cluster.Record.Target)}, or give the nodes' secret as a parameter");
    }

    /// <summary>The rules that protect a cluster's data need its record, so only a folder with that record may change its nodes.</summary>
    /// <param name="found">The nodes that the target has, with their revisions where it knows them.</param>
    /// <param name="nameOf">The name of a node at the target.</param>
    protected void DemandKnownNodes(string place, IEnumerable<(string Name, string? Revision)> found, Func<RecordedNode, string> nameOf)
    {
        var recorded = cluster.Record.Nodes.ToLookup(nameOf);
        var hasRecord = cluster.Former.Record is not null;
        var others = found
            .Where(one => !recorded[one.Name].Any(node => hasRecord || one.Revision is null || one.Revision == node.Revision))
            .Select(static one => one.Name).Distinct().Order(StringComparer.Ordinal).ToList();
        if (others.Count == 0) return;
        throw new RocketMQSettingException(
            $"{place} has nodes that another folder has published, and this one would change or remove them: {string.Join(", ", others)}; "
            + $"deploy with -o into the folder that has their {RecordFile.Name}");
    }

    /// <param name="before">What the user must do first, with a comma at its end.</param>
    /// <param name="options">The options that the tool needs to reach this target.</param>
    protected RocketMQSettingException MustRestart(IEnumerable<string> nodes, string before, string options) => new(
        $"{string.Join(", ", nodes)} of {cluster.Name} must restart for this publish, so no service was deployed; "
        + PublishedOutput.NextStepIn($"{before}run rocketmq restart {{folder}}", cluster.Folder) + $"{options}, and deploy again");
}
