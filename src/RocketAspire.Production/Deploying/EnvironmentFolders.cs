using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Deploying;

/// <param name="Claims">Whether its record is to name the environment.</param>
internal sealed record EnvironmentFolder(FormerFolder Folder, bool Claims)
{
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

    /// <summary>With the name of an environment behind it: Aspire's file of variables for Compose.</summary>
    private const string VariablesFile = ".env.";

    private string OwnPath => $"{path}.{application.Environment}";

    /// <param name="givenProject">The Compose project or the namespace that this environment's settings name.</param>
    /// <param name="readTarget">Tells what this environment's target has in a project; null when that isn't known.</param>
    public async Task<EnvironmentFolder> ChooseAsync(string? givenProject, Func<string?, Task<SiteState?>> readTarget)
    {
        var own = FormerFolder.Open(OwnPath);
        if (own.Record is not null) return new(own, Claims: true) { UsualProject = own.Record.Project };

        var first = FormerFolder.Open(path);
        if (first.Record is null) return new(first, Claims: true);

        var owner = first.Record.Environment;
        if (owner == application.Environment) return new(first, Claims: true);
        if (owner is not null)
        {
            // A deployment sees by itself whether the environment has a cluster.
            var warning = use == FolderUse.Deploy ? null : NewFolderWarning($"{path} belongs to {owner}");
            return NewBeside(first, own, warning);
        }

        var taken = await TakeUnclaimedAsync(first, first.Record, givenProject, readTarget).ConfigureAwait(false);
        if (taken is not null) return taken;
        return NewBeside(first, own, NewFolderWarning($"{application.Environment} doesn't run the cluster of {path}"));
    }

    private static bool HasNodesSecret(FormerFolder folder) => folder.Secrets.ContainsKey(PublishedSecrets.SecretVariable);

    private static List<string> FilesWithAny(List<string> secrets, string? place, string pattern)
    {
        List<string> files = [];
        if (secrets.Count == 0 || !Directory.Exists(place)) return files;
        foreach (var file in Directory.EnumerateFiles(place, pattern))
        {
            // The pattern ".env.*" also matches this name.
            if (Path.GetFileName(file) == ".env") continue;
            var text = File.ReadAllText(file);
            if (secrets.Exists(secret => text.Contains(secret, StringComparison.Ordinal))) files.Add(file);
        }

        return files;
    }

    private EnvironmentFolder NewBeside(FormerFolder first, FormerFolder own, string? warning) => new(own, Claims: true)
    {
        UsualProject = Path.GetFileName(path).ToLowerInvariant(),
        Beside = first,
        Warning = warning,
    };

    private string NewFolderWarning(string reason) =>
        $"{reason}, so {application.Environment} gets a new record and secrets in {OwnPath}; if it has a cluster "
        + "already, replace that new folder with a copy of the cluster's own";

    /// <summary>Records up to 0.3.0 and those of <c>--publish</c> name no environment. Only a target can settle whose they are.</summary>
    /// <returns>Null when the folder is another environment's.</returns>
    private async Task<EnvironmentFolder?> TakeUnclaimedAsync(
        FormerFolder folder, ClusterRecord record, string? givenProject, Func<string?, Task<SiteState?>> readTarget)
    {
        var claimed = new EnvironmentFolder(folder, Claims: true);
        var borrowed = new EnvironmentFolder(folder, Claims: false);

        // What this machine and the settings tell.
        var users = UsersOf(folder);
        var isLikelyOwn = IsLikelyOwner(users);
        if (isLikelyOwn && use != FolderUse.Deploy) return borrowed;
        if (!isLikelyOwn && NamesOtherCluster(record, givenProject)) return null;

        // What the target tells.
        var target = await readTarget(record.Project).ConfigureAwait(false);
        if (target is { HasCluster: true }) return RunsFrom(folder, target) ? claimed : null;

        var isTargetEmpty = target is not null;
        var hasUnknownOwner = users.Count == 0 && HasNodesSecret(folder);
        if (isTargetEmpty && hasUnknownOwner && use != FolderUse.Publish) return null;
        if (isTargetEmpty && use == FolderUse.Deploy) return isLikelyOwn ? claimed : null;

        var isUsedOnlyByOthers = users.Count > 0 && !users.Contains(application.Environment);
        if (isUsedOnlyByOthers) return null;

        // Nothing settles it. A pipeline may take its files from this folder, and would ship outdated ones.
        if (isLikelyOwn || folder.Secrets.Count == 0) return borrowed;
        var warning = $"the record in {path} names no environment, so {application.Environment} has used its secrets; add the line "
            + $"'{RecordFile.EnvironmentMark}NAME' with the name of the folder's owner to {RecordFile.Name}";
        return borrowed with { Warning = warning };
    }

    /// <param name="users">The environments that have used the folder's secrets.</param>
    private bool IsLikelyOwner(HashSet<string> users)
    {
        if (users.Count == 0) return application.Environment == Production;
        return users.SetEquals([application.Environment]);
    }

    /// <summary>Whether this environment's settings put its cluster into another project than the record's.</summary>
    private bool NamesOtherCluster(ClusterRecord record, string? givenProject)
    {
        if (givenProject is null || record.Project is null) return false;
        if (givenProject == record.Project) return false;

        // A publish may be the first to name the project, which the record has only derived from its folder.
        return use != FolderUse.Publish || record.IsProjectPinned;
    }

    private bool RunsFrom(FormerFolder folder, SiteState target)
    {
        var isOfOtherEnvironment = target.Owner is not null && !application.HasEnvironmentOf(target.Owner);
        if (isOfOtherEnvironment) return false;
        if (target.NodesSecret is null || !HasNodesSecret(folder)) return true;
        return folder.Secrets.Values.Contains(target.NodesSecret);
    }

    /// <summary>The environments for which Aspire has stored one of the folder's secrets on this machine.</summary>
    private HashSet<string> UsersOf(FormerFolder folder)
    {
        List<string> secrets = [];
        foreach (var (name, value) in folder.Secrets)
        {
            if (name.EndsWith("_SECRET", StringComparison.Ordinal)) secrets.Add(value);
        }

        HashSet<string> users = [];
        foreach (var file in FilesWithAny(secrets, Path.GetDirectoryName(path), VariablesFile + "*"))
        {
            var environment = Path.GetFileName(file)[VariablesFile.Length..];
            users.Add(environment.ToLowerInvariant());
        }

        foreach (var file in FilesWithAny(secrets, cacheFolder, "*.json"))
        {
            var environment = Path.GetFileNameWithoutExtension(file);
            users.Add(environment.ToLowerInvariant());
        }

        return users;
    }
}
