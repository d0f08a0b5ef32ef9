using RocketAspire.Production.Publishing;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <summary>Stands in for <c>mqbroker -c FILE</c>: tries the <see cref="OffsetsRepair"/> beside that file, and starts the broker.</summary>
internal static class RepairScript
{
    public static string PathIn(string dataPath) => Path.Combine(JavaShim.HomeIn(dataPath), "repaired-broker.sh");

    /// <exception cref="RocketMQSettingException">It can't be written.</exception>
    public static void Write(string dataPath, JavaRuntime java)
    {
        try
        {
            var tools = ToolsOf(java).Replace("'", "'\\''", StringComparison.Ordinal);
            var script = $"""
                #!/bin/sh
                {OffsetsRepair.Functions}
                repair_offsets "$2" "$(dirname -- "$2")/offsets-repair" '{tools}/'
                exec sh "$ROCKETMQ_HOME/bin/mqbroker" "$@"

                """;
            Directory.CreateDirectory(JavaShim.HomeIn(dataPath));
            File.WriteAllText(PathIn(dataPath), script.ReplaceLineEndings("\n"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RocketMQSettingException(
                $"the script that starts brokers can't be written: {e.Message.ReplaceLineEndings(" ")}", RocketMQSettingException.Machine);
        }
    }

    /// <summary>The <c>javac</c> of <see cref="JavaShim"/> is no compiler. A JDK 8 also has a <c>java</c> in <c>jre/bin</c>.</summary>
    private static string ToolsOf(JavaRuntime java)
    {
        var real = Path.GetDirectoryName(File.ResolveLinkTarget(java.Executable, returnFinalTarget: true)?.FullName ?? java.Executable)!;
        string[] folders = [real, Path.GetDirectoryName(java.Executable)!, Path.GetFullPath("../../bin", real)];
        return folders.FirstOrDefault(static folder => File.Exists(Path.Combine(folder, "javac")), real);
    }
}
