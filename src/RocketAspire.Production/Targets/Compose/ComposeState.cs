using RocketAspire.Production.Publishing.Compose;

namespace RocketAspire.Production.Targets.Compose;

/// <param name="Volumes">Their names without the project's.</param>
/// <param name="Owner">The mark of the application that has deployed it; null when none has.</param>
internal sealed record ComposeState(IReadOnlyList<ComposeContainer> Containers, IReadOnlyList<string> Volumes, string? Owner)
{
    public bool IsEmpty => Containers.Count == 0 && Volumes.Count == 0;

    public IEnumerable<ComposeContainer> Nodes =>
        Containers.Where(static one => one.Revision is not null && one.Service != ComposePublisher.ProxyName);

    /// <summary>Each name once, in the order of the alphabet.</summary>
    public static SortedSet<string> ServicesOf(IEnumerable<ComposeContainer> containers) =>
        new(containers.Select(static one => one.Service), StringComparer.Ordinal);

    /// <summary>The folder from which a user has started the containers, without a deployment.</summary>
    /// <returns>Null when it is the own folder, when a deployment has marked the project, or when there are no containers.</returns>
    public string? UsersFolder(string ownFolder)
    {
        if (Owner is not null) return null;
        var folders = Containers.Select(static one => one.Folder).OfType<string>().ToList();
        var runsFromOwnFolder = folders.Exists(folder => Path.GetRelativePath(folder, ownFolder) == ".");
        return runsFromOwnFolder ? null : folders.FirstOrDefault();
    }
}
