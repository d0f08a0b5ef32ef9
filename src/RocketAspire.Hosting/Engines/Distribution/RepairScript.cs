using RocketAspire.Platform;
using RocketAspire.Production.Publishing;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <summary>Stands in for <c>mqbroker -c FILE</c>: tries the <see cref="OffsetsRepair"/> beside that file, and starts the broker.</summary>
internal static class RepairScript
{
    public static string PathIn(string dataPath) => Path.Combine(JavaShim.HomeIn(dataPath), "repaired-broker.sh");

    public static void Write(string dataPath, JavaRuntime java) => JavaShim.WriteScript(PathIn(dataPath), "brokers", () => $"""
        #!/bin/sh
        {OffsetsRepair.Functions}
        repair_offsets "$2" "$(dirname -- "$2")/offsets-repair" {Shell.Quote(ToolsOf(java) + "/")}
        exec sh "$ROCKETMQ_HOME/bin/mqbroker" "$@"

        """);

    /// <summary>The <c>javac</c> of <see cref="JavaShim"/> is no compiler. A JDK 8 also has a <c>java</c> in <c>jre/bin</c>.</summary>
    private static string ToolsOf(JavaRuntime java)
    {
        var real = Path.GetDirectoryName(File.ResolveLinkTarget(java.Executable, returnFinalTarget: true)?.FullName ?? java.Executable)!;
        string[] folders = [real, Path.GetDirectoryName(java.Executable)!, Path.GetFullPath("../../bin", real)];
        return folders.FirstOrDefault(static folder => File.Exists(Path.Combine(folder, "javac")), real);
    }
}
