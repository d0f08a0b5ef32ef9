using System.Globalization;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Keeps clusters of tests away from the blocks of consecutive ports that a reserved offset reaches into. A claim is a shared lock on a
/// file, so it takes no port, and neighbouring offsets can claim the same block.
/// </summary>
internal static class PortClaims
{
    /// <summary>Returns null when the file can't be locked, as in the moment in which a test looks at it.</summary>
    public static FileStream? TryClaim(string folder, int firstPort) => PortBlock.TryLock(PathOf(folder, firstPort), FileShare.Read);

    /// <summary>Writes nothing, and needs neither the folder nor the right to read it.</summary>
    public static bool IsClaimed(string folder, int firstPort)
    {
        var path = PathOf(folder, firstPort);
        if (!File.Exists(path)) return false;
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None);
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is IOException;
        }
    }

    private static string PathOf(string folder, int firstPort) =>
        Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"block-{firstPort}"));
}
