using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Logging;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Deploying;

/// <summary>The place where a deployment starts a cluster, or finds it running.</summary>
internal abstract class DeployTarget(DeployedCluster cluster)
{
    /// <summary>With the value <c>yes</c>, <c>setup.sh</c> removes no account and no permission.</summary>
    protected const string KeepsRightsVariable = "SETUP_KEEPS_RIGHTS";

    // Lines of setup.sh begin with these words.
    private const string ReplacedSecret = "replacing the secret of ";
    protected const string KeptRights = "old rights stay";

    /// <summary>Whether the set-up has left accounts or permissions that are no longer declared.</summary>
    public bool HasOldRights { get; private set; }

    public DeployedCluster Cluster => cluster;

    /// <summary>Names the Compose project or the namespace.</summary>
    public abstract string Place { get; }

    /// <summary>Looks at the target, and changes nothing. It runs before the publish, and again before the first change.</summary>
    /// <exception cref="RocketMQSettingException">The target has a cluster or services that this deployment would harm.</exception>
    public abstract Task CheckAsync(PipelineStepContext context);

    /// <summary>Stops the former nodes, confirms again that they hold no message, and removes them. Their volumes stay.</summary>
    /// <exception cref="RocketMQSettingException">A message may have arrived; the nodes run again.</exception>
    public abstract Task RemoveEmptyNodesAsync(PipelineStepContext context);

    /// <summary>Returns when the cluster runs, has its declarations, and admits the services.</summary>
    /// <param name="keepsRights">Whether the running services keep their rights until <see cref="RemoveOldRightsAsync"/>.</param>
    /// <exception cref="RocketMQSettingException">The services must not be deployed.</exception>
    public abstract Task DeployAsync(PipelineStepContext context, bool keepsRights);

    public Task RemoveOldRightsAsync(PipelineStepContext context) => HasOldRights
        ? ShowAsync(context, $"Removing old rights from {cluster.Name}", report => RunSetupAsync(context, keepsRights: false, report))
        : Task.CompletedTask;

    /// <summary>Adds what the services need to reach the cluster to the files that Aspire has published for them.</summary>
    public virtual Task JoinServicesAsync(PipelineStepContext context) => Task.CompletedTask;

    /// <summary>Lets the services reach a cluster that the user deploys, where the cluster's own instructions can't do that.</summary>
    public virtual Task AdmitServicesAsync(PipelineStepContext context) => Task.CompletedTask;

    /// <summary>The summary repeats the line, because the output of later steps hides it.</summary>
    public static Task WarnAsync(PipelineStepContext context, string line)
    {
        Log.NodeLine(context.Logger, LogLevel.Warning, line);
        context.Summary.Add("warning", line);
        return Task.CompletedTask;
    }

    /// <summary>Runs <c>setup.sh</c> to its end.</summary>
    /// <param name="onLine">Gets each line of its output, also when it fails.</param>
    protected abstract Task RunSetupAsync(PipelineStepContext context, bool keepsRights, Func<string, Task> onLine);

    /// <summary>Only the brokers know the services' present secrets, so the set-up tells which ones it replaces.</summary>
    protected Task SetUpAsync(PipelineStepContext context, bool keepsRights) => ShowAsync(
        context,
        $"Setting up the topics, groups and accounts of {cluster.Name}",
        report => RunSetupAsync(context, keepsRights, line =>
        {
            HasOldRights |= line.StartsWith(KeptRights, StringComparison.Ordinal);
            return line.StartsWith(ReplacedSecret, StringComparison.Ordinal)
                ? WarnAsync(context, $"{line} in {cluster.Name}; each program with this account needs the new value")
                : report(line);
        }));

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
                await work(Report).ConfigureAwait(false);
            }
            catch (RocketMQSettingException)
            {
                await task.FailAsync(title, context.CancellationToken).ConfigureAwait(false);
                throw;
            }
        }

        // Aspire's tool shows the lines of the log at once, but of a task's updates only the last.
        Task Report(string line)
        {
            Log.NodeLine(context.Logger, LogLevel.Information, line);
            return Task.CompletedTask;
        }
    }

    /// <summary>A cluster that exists has secrets already. Only a folder that knows it may add one, for a new service.</summary>
    protected void DemandKnownSecrets()
    {
        if (cluster.Former.Record is not null || cluster.UnknownSecrets.Count == 0) return;
        var parameters = cluster.UnknownSecrets.Select(name => cluster.SecretParameters[name]);
        throw new RocketMQSettingException(
            $"{Place} has a cluster already, and new secrets would lock its clients out; {UseFolderWith(SecretsName)}, or set "
            + string.Join(", ", parameters));
    }

    /// <summary>
    /// Only a folder that has the present value can change a secret that nodes read at their start. The set-up signs with that of the
    /// nodes, and a folder that doesn't see a change would restart no node.
    /// </summary>
    /// <param name="running">The variables of a node.</param>
    protected void DemandSecretsOfNodes(IReadOnlyDictionary<string, string> running)
    {
        var folder = cluster.Former.Secrets;
        foreach (var (name, present) in running)
        {
            var isOfNodes = name == PublishedSecrets.SecretVariable;
            if (!isOfNodes && (!cluster.SecretParameters.ContainsKey(name) || folder.ContainsKey(name))) continue;
            string?[] ofFolder = [folder.GetValueOrDefault(name), folder.GetValueOrDefault(PublishedSecrets.FormerSecretVariable)];
            if (cluster.Content.Secrets.Contains((name, present)) || ofFolder.Contains(present)) continue;
            var way = cluster.SecretParameters.TryGetValue(name, out var parameter)
                ? $"set {parameter} to the value that the nodes have, or {UseFolderWith(SecretsName)}. To change this secret, deploy "
                    + "with the present value first, and then with the new one from the same checkout"
                : UseFolderWith(SecretsName);
            throw new RocketMQSettingException($"{Place} runs with other secrets than this deployment has: its {name} differs; {way}");
        }
    }

    /// <summary>The rules that protect a cluster's data need its record, so only a folder with that record may change its nodes.</summary>
    /// <param name="found">The nodes that the target has, with their revisions where it knows them.</param>
    /// <param name="nameOf">The name of a node at the target.</param>
    protected void DemandKnownNodes(IEnumerable<(string Name, string? Revision)> found, Func<RecordedNode, string> nameOf)
    {
        var recorded = cluster.Record.Nodes.Concat(cluster.Former.Record?.Nodes ?? []).ToLookup(nameOf);
        var hasRecord = cluster.Former.Record is not null;
        var others = found
            .Where(one => !recorded[one.Name].Any(node => hasRecord || Revisions.AreAlike(one.Revision ?? node.Revision, node.Revision)))
            .Select(static one => one.Name).Distinct().Order(StringComparer.Ordinal).ToList();
        if (others.Count == 0) return;
        throw new RocketMQSettingException(
            $"{Place} has nodes that another folder has published, and this one would change or remove them: {string.Join(", ", others)}; "
            + UseFolderWith(RecordFile.Name));
    }

    protected RocketMQSettingException NoLongerEmpty() =>
        new($"{Place} no longer confirms that it holds no message, so its nodes stay as they are; deploy again");

    /// <inheritdoc cref="RestartCommand"/>
    protected RocketMQSettingException MustRestart(IEnumerable<string> nodes, string before, string options) => new(
        $"{string.Join(", ", nodes)} of {cluster.Name} must restart for this publish, so no service was deployed; "
        + $"{RestartCommand(before, options)}, and deploy again");

    /// <param name="before">What the user must do first, with a comma at its end.</param>
    /// <param name="options">The options that the tool needs to reach this target.</param>
    protected string RestartCommand(string before, string options) =>
        PublishedOutput.NextStepIn($"{before}run rocketmq restart {{folder}}", cluster.Folder) + options;

    private string SecretsName => PublishedSecrets.FileName(cluster.Record.Target);

    private string UseFolderWith(string file) =>
        $"deploy with -o into the folder that has the cluster's {file}, or copy that folder to {cluster.Folder}";
}
