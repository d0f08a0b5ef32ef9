using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Settings;

internal static class RecordedRelease
{
    public const string RecordName = "rocketmq-record.yml";

    /// <returns>Null when no readable record names one.</returns>
    public static ApacheRelease? Of(string settingsFile)
    {
        // Hosts have HOST/conf/FILE, and Compose has conf/NODE/FILE.
        var record = Path.GetFullPath(Path.Combine(settingsFile, "..", "..", "..", RecordName));
        try
        {
            var line = File.ReadLines(record).FirstOrDefault(static one => one.StartsWith("release:", StringComparison.Ordinal));
            return ApacheRelease.Find(line ?? "");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
