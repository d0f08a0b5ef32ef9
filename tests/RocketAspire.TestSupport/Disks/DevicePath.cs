namespace RocketAspire.TestSupport.Disks;

/// <summary>
/// Paths of a <see cref="PowerLossDevice"/>, which are spelled as on Linux. On Windows the store turns <c>/store</c> into
/// <c>C:\store</c>, and the device takes both for the same folder.
/// </summary>
internal static class DevicePath
{
    /// <summary>The path without a drive and with slashes.</summary>
    public static string Of(string path) =>
        OperatingSystem.IsWindows() ? "/" + path[Path.GetPathRoot(path.AsSpan()).Length..].Replace('\\', '/') : path;

    /// <summary>Null for the root.</summary>
    internal static string? FolderOf(string path) => Path.GetDirectoryName(path) is { } folder ? Of(folder) : null;
}
