using System.Globalization;
using RocketAspire.Clusters.Settings;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <summary>
/// Builds <c>JAVA_OPT_EXT</c>. Apache's scripts append it to their own options, and the last option wins. Their defaults suit a
/// server with tens of gigabytes and an older Java.
/// </summary>
/// <remarks>Source: <c>distribution/bin/runserver.sh</c> and <c>runbroker.sh</c> of 4.9.0 to 5.3.3.</remarks>
internal static class JvmOptions
{
    /// <summary>
    /// The first Java with modules. RocketMQ 4.9 needs permission for its reflection there, and the old GC log options are gone.
    /// </summary>
    private const int FirstWithModules = 9;

    /// <summary>Each thread of a broker that writes keeps 4 MB, and their number grows with the processors.</summary>
    private const long DirectMemoryMegabytes = 1024;

    private static readonly string[] Opened =
    [
        "java.base/java.lang",
        "java.base/java.nio",
        "java.base/sun.nio.ch",
        "java.base/jdk.internal.ref",
    ];

    /// <param name="heap">Such as <c>-Xms256m -Xmx512m</c>.</param>
    /// <param name="userHome">The node's own folder: RocketMQ keeps its logs below the user's home.</param>
    /// <param name="usersOwn">The user's own <c>JAVA_OPT_EXT</c>, which comes last and wins.</param>
    public static string Of(ApacheRelease release, string heap, int java, string userHome, string? usersOwn)
    {
        var options = new List<string>
        {
            // RocketMQ 4.9 passes an option that Java 19 has removed.
            "-XX:+IgnoreUnrecognizedVMOptions",
            // As in the published start scripts.
            "-XX:+ExitOnOutOfMemoryError",
            string.Create(CultureInfo.InvariantCulture, $"-XX:MaxDirectMemorySize={DirectMemoryMegabytes}m"),
            heap,
            "-XX:-AlwaysPreTouch",
            "-Duser.home=" + userHome,
        };
        // Before RocketMQ 5 these limits are system properties. The values match the other engines, so that a nearly full disk still works.
        if (release.Major < 5)
            options.AddRange(["-Drocketmq.broker.diskSpaceCleanForciblyRatio=0.98", "-Drocketmq.broker.diskSpaceWarningLevelRatio=0.99"]);
        if (java < FirstWithModules)
        {
            // The scripts give the young generation 2 GB of their 4.
            if (HeapOptions.MaxBytes(heap) is > 0 and var most)
                options.Add(string.Create(CultureInfo.InvariantCulture, $"-Xmn{most / 2 / 1024}k"));
            options.Add($"-Xloggc:{userHome}/logs/gc.log");
        }
        else
        {
            foreach (var package in Opened)
            {
                options.Add($"--add-opens={package}=ALL-UNNAMED");
                options.Add($"--add-exports={package}=ALL-UNNAMED");
            }
        }

        if (!string.IsNullOrWhiteSpace(usersOwn)) options.Add(usersOwn.Trim());
        return string.Join(' ', options);
    }
}
