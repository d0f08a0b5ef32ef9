namespace RocketAspire.Clusters.Settings;

/// <summary>Lists the files below a folder that a user has copied from a host, where links such as <c>current</c> may form loops.</summary>
internal static class FolderFiles
{
    /// <summary>Follows a link only when it leads out of the root and not above it, and no further link behind it.</summary>
    public static IEnumerable<string> Below(string root) =>
        Below(root, Path.GetFullPath(root), followsLinks: true).Order(StringComparer.Ordinal);

    private static IEnumerable<string> Below(string folder, string root, bool followsLinks)
    {
        foreach (var file in Directory.EnumerateFiles(folder)) yield return file;
        foreach (var child in Directory.EnumerateDirectories(folder))
        {
            var target = Directory.ResolveLinkTarget(child, returnFinalTarget: true)?.FullName;
            if (target is not null && (!followsLinks || Contains(root, target) || Contains(target, root))) continue;
            foreach (var file in Below(child, root, followsLinks && target is null)) yield return file;
        }
    }

    private static bool Contains(string folder, string path) =>
        Path.GetRelativePath(folder, path) is var way && !Path.IsPathRooted(way) && way.Split(Path.DirectorySeparatorChar)[0] != "..";
}
