using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Hosting.Deploying;

namespace RocketAspire.Hosting.Publishing;

/// <summary>The folder of a cluster in one Aspire environment.</summary>
/// <param name="Claims">Whether its record is to name the environment.</param>
internal sealed record EnvironmentFolder(FormerFolder Folder, bool Claims)
{
    /// <inheritdoc cref="PublishRequest.UsualProject"/>
    public string? UsualProject { get; init; }

    /// <summary>The folder of another environment, beside which this one is new.</summary>
    public FormerFolder? Beside { get; init; }

    public string? Warning { get; init; }
}

/// <summary>How far a run of the pipeline takes the cluster.</summary>
internal enum FolderUse
{
    /// <summary>The user starts the files, perhaps on a machine that this run can't ask.</summary>
    Publish,

    /// <summary>Aspire also copies secrets into its files for the target.</summary>
    Prepare,

    Deploy,
}

/// <summary>
/// Gives each Aspire environment its own record and secrets. The first one has the folder NAME, and each other one NAME.ENVIRONMENT.
/// </summary>
/// <param name="path">The folder NAME.</param>
/// <param name="cacheFolder">Where Aspire has the deployment cache of each environment.</param>
internal sealed class EnvironmentFolders(string path, DeployedApplication application, FolderUse use, string? cacheFolder)
{
    private const string Production = "production";

    private string OwnPath => $"{path}.{application.Environment}";

    /// <param name="givenProject">The Compose project or the namespace that this environment's settings name.</param>
    /// <param name="readTarget">Tells what this environment's target has in a project; null when that isn't known.</param>
    /// <exception cref="RocketMQSettingException">A folder or the target can't be read.</exception>
    public async Task<EnvironmentFolder> ChooseAsync(string? givenProject, Func<string?, Task<SiteState?>> readTarget)
    {
        var own = FormerFolder.Open(OwnPath);
        if (own.Record is not null) return new(own, Claims: true) { UsualProject = own.Record.Project };
        var first = FormerFolder.Open(path);
        if (first.Record is null || first.Record.Environment == application.Environment) return new(first, Claims: true);

        var owner = first.Record.Environment;
        var taken = owner is null ? await TakeUnclaimedAsync(first, givenProject, readTarget).ConfigureAwait(false) : null;
        var reason = owner is null ? $"{application.Environment} doesn't run the cluster of {path}" : $"{path} belongs to {owner}";
        var warning = $"{reason}, so {application.Environment} gets a new record and secrets in {OwnPath}; if it has a cluster "
            + "already, replace that new folder with a copy of the cluster's own";
        return taken ?? new(own, Claims: true)
        {
            UsualProject = Path.GetFileName(path).ToLowerInvariant(),
            Beside = first,
            // A deployment sees by itself whether the environment has a cluster.
            Warning = owner is null || use != FolderUse.Deploy ? warning : null,
        };
    }

    /// <summary>Records up to 0.3.0 and those of <c>--publish</c> name no environment. Only a target can settle whose they are.</summary>
    /// <returns>Null when the folder is another environment's.</returns>
    private async Task<EnvironmentFolder?> TakeUnclaimedAsync(
        FormerFolder folder, string? givenProject, Func<string?, Task<SiteState?>> readTarget)
    {
        var (users, project) = (UsersOf(folder), folder.Record!.Project);
        var isLikely = users.Count == 0 ? application.Environment == Production : users.SetEquals([application.Environment]);
        if (isLikely && use != FolderUse.Deploy) return new(folder, Claims: false);
        var namesOtherCluster = givenProject is not null && project is not null && givenProject != project;
        if (!isLikely && namesOtherCluster && (use != FolderUse.Publish || folder.Record.IsProjectPinned)) return null;

        var target = await readTarget(project).ConfigureAwait(false);
        if (target is { HasCluster: true }) return RunsFrom(folder, target) ? new(folder, Claims: true) : null;

        var hasUnknownOwner = users.Count == 0 && folder.Secrets.ContainsKey(PublishedSecrets.SecretVariable);
        if (target is not null && use == FolderUse.Deploy) return isLikely && !hasUnknownOwner ? new(folder, Claims: true) : null;
        if (target is not null && use == FolderUse.Prepare && hasUnknownOwner) return null;
        if (users.Count > 0 && !users.Contains(application.Environment)) return null;

        // A released pipeline takes its files from this folder, and would ship outdated ones.
        var warning = $"the record in {path} names no environment, so {application.Environment} has used its secrets; add the line "
            + $"'{RecordFile.EnvironmentMark}NAME' with the name of the folder's owner to {RecordFile.Name}";
        return new(folder, Claims: false) { Warning = isLikely || folder.Secrets.Count == 0 ? null : warning };
    }

    private bool RunsFrom(FormerFolder folder, SiteState target)
    {
        if (target.Owner is { } owner && !application.HasEnvironmentOf(owner)) return false;
        if (target.NodesSecret is null || !folder.Secrets.ContainsKey(PublishedSecrets.SecretVariable)) return true;
        return folder.Secrets.Values.Contains(target.NodesSecret);
    }

    /// <summary>The environments for which Aspire has stored one of the folder's secrets on this machine.</summary>
    private HashSet<string> UsersOf(FormerFolder folder)
    {
        const string Variables = ".env.";
        var secrets = folder.Secrets.Where(static pair => pair.Key.EndsWith("_SECRET", StringComparison.Ordinal)).ToList();
        var ofCompose = FilesIn(Path.GetDirectoryName(path), Variables + "*")
            .Select(static file => Path.GetFileName(file)[Variables.Length..]);
        var ofCache = FilesIn(cacheFolder, "*.json").Select(static file => Path.GetFileNameWithoutExtension(file));
        return [.. ofCompose.Concat(ofCache).Select(static name => name.ToLowerInvariant())];

        IEnumerable<string> FilesIn(string? place, string pattern) => secrets.Count == 0 || !Directory.Exists(place) ? []
            : from file in Directory.EnumerateFiles(place, pattern)
              where Path.GetFileName(file) != ".env"
              let text = File.ReadAllText(file)
              where secrets.Exists(secret => text.Contains(secret.Value, StringComparison.Ordinal))
              select file;
    }
}
