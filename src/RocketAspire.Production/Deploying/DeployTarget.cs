using RocketAspire.Hosting;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Deploying;

/// <summary>The place where a deployment starts a cluster, or finds it running. It keeps no state between calls.</summary>
internal abstract class DeployTarget(DeployedCluster cluster)
{
    /// <summary>With the value <c>yes</c>, <c>setup.sh</c> removes no account and no permission.</summary>
    public const string KeepsRightsVariable = "SETUP_KEEPS_RIGHTS";

    // Lines of setup.sh begin with these words.
    private const string ReplacedSecret = "replacing the secret of ";
    protected const string KeptRights = "old rights stay";

    public DeployedCluster Cluster => cluster;

    public abstract string Place { get; }

    /// <summary>Ends the advice to give the cluster another project or namespace. A record would bind it to the present one.</summary>
    protected string NewFolderAdvice => cluster.Former.Record is null ? "" : ", and deploy with -o into a new folder";

    private string SecretsName => PublishedSecrets.FileName(cluster.Record.Target);

    /// <summary>Looks at the target, and changes nothing.</summary>
    /// <exception cref="RocketMQSettingException">The target has a cluster or services that this deployment would harm.</exception>
    public abstract Task<CheckedTarget> CheckAsync(IDeployContext context);

    /// <summary>Adds what the services need to reach the cluster to the files that Aspire has published for them.</summary>
    public virtual Task JoinServicesAsync(IDeployContext context) => Task.CompletedTask;

    /// <summary>Lets the services reach a cluster that the user deploys, where the cluster's own instructions can't do that.</summary>
    public abstract Task AdmitServicesAsync(IDeployContext context);

    /// <summary>Only the brokers know the services' present secrets, so the set-up tells which ones it replaces.</summary>
    public async Task<StartResult> SetUpAsync(IDeployContext context, bool keepsRights)
    {
        var hasOldRights = false;
        var title = $"Setting up the topics, groups and accounts of {cluster.Name}";
        await context.ShowAsync(title, RunAsync).ConfigureAwait(false);
        return new(hasOldRights);

        Task RunAsync(Func<string, Task> report) => RunSetupAsync(context, keepsRights, line =>
        {
            if (line.StartsWith(KeptRights, StringComparison.Ordinal)) hasOldRights = true;
            if (!line.StartsWith(ReplacedSecret, StringComparison.Ordinal)) return report(line);
            context.Warn($"{line} in {cluster.Name}; each program with this account needs the new value");
            return Task.CompletedTask;
        });
    }

    public Task RemoveOldRightsAsync(IDeployContext context)
    {
        var title = $"Removing old rights from {cluster.Name}";
        return context.ShowAsync(title, report => RunSetupAsync(context, keepsRights: false, report));
    }

    /// <param name="onLine">Gets each line of its output, also when it fails.</param>
    protected abstract Task RunSetupAsync(IDeployContext context, bool keepsRights, Func<string, Task> onLine);

    /// <param name="advice">How this application gets a place of its own.</param>
    /// <param name="marking">The commands that mark the place as this application's.</param>
    protected void DemandOwnMark(string? owner, string advice, string marking)
    {
        if (owner is null || cluster.Application.Owns(owner)) return;
        var message = $"{Place} belongs to {owner}; {advice}";
        if (cluster.Application.HasEnvironmentOf(owner)) message += $". If you have renamed the AppHost, run {marking}";
        throw new RocketMQSettingException(message);
    }

    /// <summary>A cluster that exists has secrets already. Only a folder that knows it may add one, for a new service.</summary>
    protected void DemandKnownSecrets()
    {
        if (cluster.Former.Record is not null || cluster.UnknownSecrets.Count == 0) return;
        var parameters = cluster.UnknownSecrets.Select(name => cluster.SecretParameters[name]);
        throw new RocketMQSettingException(
            $"{Place} has a cluster already, and new secrets would lock its clients out; {UseFolderWith(SecretsName)}, or set "
            + $"{string.Join(", ", parameters)}; if it runs without accounts, deploy with RocketMQ:{cluster.Name}:Accounts=false instead");
    }

    /// <summary>
    /// Only a folder that has the present value can change a secret that nodes read at their start. The set-up signs with that of the
    /// nodes, and a folder that doesn't see a change would restart no node.
    /// </summary>
    /// <param name="running">The variables of a node.</param>
    protected void DemandSecretsOfNodes(IReadOnlyDictionary<string, string> running)
    {
        foreach (var (name, present) in running)
        {
            var isOfNodes = name == PublishedSecrets.SecretVariable;
            var isMissingInFolder = cluster.SecretParameters.ContainsKey(name) && !cluster.Former.Secrets.ContainsKey(name);
            if (!isOfNodes && !isMissingInFolder) continue;
            if (KnowsSecret(name, present)) continue;
            throw new RocketMQSettingException(
                $"{Place} runs with other secrets than this deployment has: its {name} differs; {SecretAdvice(name)}");
        }
    }

    /// <summary>The rules that protect a cluster's data need its record, so only a folder with that record may change its nodes.</summary>
    /// <param name="found">The nodes that the target has, with their revisions where it knows them.</param>
    protected void DemandKnownNodes(IEnumerable<(string Name, string? Revision)> found, Func<RecordedNode, string> nameOf)
    {
        var formerNodes = cluster.Former.Record?.Nodes ?? [];
        var recorded = cluster.Record.Nodes.Concat(formerNodes).ToLookup(nameOf);
        SortedSet<string> others = new(StringComparer.Ordinal);
        foreach (var (name, revision) in found)
        {
            var isKnown = recorded[name].Any(node => MayDeployOver(node, revision));
            if (!isKnown) others.Add(name);
        }

        if (others.Count == 0) return;
        throw new RocketMQSettingException(
            $"{Place} has nodes that another folder has published, and this one would change or remove them: {string.Join(", ", others)}; "
            + UseFolderWith(RecordFile.Name));
    }

    /// <summary>A folder without a record may only deploy a node as it is.</summary>
    private bool MayDeployOver(RecordedNode node, string? foundRevision)
    {
        if (cluster.Former.Record is not null) return true;
        return Revisions.AreAlike(foundRevision ?? node.Revision, node.Revision);
    }

    private bool KnowsSecret(string name, string value)
    {
        if (cluster.Content.Secrets.Contains((name, value))) return true;
        var folder = cluster.Former.Secrets;
        return folder.GetValueOrDefault(name) == value || folder.GetValueOrDefault(PublishedSecrets.FormerSecretVariable) == value;
    }

    private string SecretAdvice(string name)
    {
        if (!cluster.SecretParameters.TryGetValue(name, out var parameter)) return UseFolderWith(SecretsName);
        return $"set {parameter} to the value that the nodes have, or {UseFolderWith(SecretsName)}. To change this secret, deploy "
            + "with the present value first, and then with the new one from the same checkout";
    }

    private string UseFolderWith(string file) =>
        $"deploy with -o into the folder that has the cluster's {file}, or copy that folder to {cluster.Folder}";
}
