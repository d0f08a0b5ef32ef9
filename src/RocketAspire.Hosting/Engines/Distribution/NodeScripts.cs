using RocketAspire.Platform;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Hosts;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <summary>The scripts in the data folder that start the nodes of a distribution.</summary>
internal static class NodeScripts
{
    private const string FolderName = "java";
    private const string LauncherResource = "RocketAspire.Hosting.Engines.Distribution.launcher.sh";

    public static string JavaHomeIn(string dataPath) => Path.Combine(dataPath, FolderName);

    public static string JavaBinIn(string dataPath) => Path.Combine(dataPath, FolderName, "bin");

    /// <summary>
    /// Writes a <c>JAVA_HOME</c> whose <c>java</c> is a script that starts the Java that the engine checked. Apache's scripts find Java in
    /// different ways: 4.9 in <c>JAVA_HOME</c>, 5.x beside the <c>javac</c> in <c>PATH</c>, which a JRE lacks. The script also removes
    /// their option that logs garbage collections to shared memory, where the files would stay.
    /// </summary>
    public static void WriteJava(string dataPath, JavaRuntime java)
    {
        var script = $$"""
            #!/bin/sh
            # Apache's scripts run this in place of java.
            for option do
              shift
              case $option in
                -Xlog:gc*:file=*/rmq_*_gc_*) ;;
                *) set -- "$@" "$option" ;;
              esac
            done
            exec {{Shell.Quote(java.Executable)}} "$@"

            """;
        foreach (var name in (string[])["java", "javac"])
            WriteScript(Path.Combine(JavaBinIn(dataPath), name), "Java", () => script, (UnixFileMode)0b111_101_101);
    }

    /// <param name="started">What the script starts, for the error message.</param>
    private static void WriteScript(string file, string started, Func<string> script, UnixFileMode? mode = null)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, script().ReplaceLineEndings("\n"));
            if (mode is not null) SystemFiles.Current.SetMode(file, mode.Value);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw RocketMQSettingException.OfMachine($"the script that starts {started} can't be written", e);
        }
    }

    /// <summary>
    /// The script that is a node's process for Aspire's control plane. It leads a process group with the whole node in it. When a signal
    /// ends the script, the node still gets the time that an orderly end takes.
    /// </summary>
    /// <remarks>Apache's scripts run unchanged, so a node consists of three processes: sh, sh and java.</remarks>
    public static string LauncherIn(string dataPath) => Path.Combine(JavaHomeIn(dataPath), "launcher.sh");

    public static void WriteLauncher(string dataPath) =>
        WriteScript(LauncherIn(dataPath), "nodes", () => HostScripts.Read(LauncherResource, typeof(NodeScripts).Assembly));

    /// <summary>Stands in for <c>mqbroker -c FILE</c>: tries the <see cref="OffsetsRepair"/> beside FILE, and starts the broker.</summary>
    public static string RepairIn(string dataPath) => Path.Combine(JavaHomeIn(dataPath), "repaired-broker.sh");

    public static void WriteRepair(string dataPath, JavaRuntime java) => WriteScript(RepairIn(dataPath), "brokers", () => $"""
        #!/bin/sh
        {OffsetsRepair.Functions}
        repair_offsets "$2" "$(dirname -- "$2")/offsets-repair" {Shell.Quote(ToolsOf(java) + "/")}
        exec sh "$ROCKETMQ_HOME/bin/mqbroker" "$@"

        """);

    /// <summary>The <c>javac</c> of <see cref="WriteJava"/> is no compiler. A JDK 8 also has a <c>java</c> in <c>jre/bin</c>.</summary>
    private static string ToolsOf(JavaRuntime java)
    {
        var real = Path.GetDirectoryName(File.ResolveLinkTarget(java.Executable, returnFinalTarget: true)?.FullName ?? java.Executable)!;
        string[] folders = [real, Path.GetDirectoryName(java.Executable)!, Path.GetFullPath("../../bin", real)];
        return folders.FirstOrDefault(static folder => File.Exists(Path.Combine(folder, "javac")), real);
    }
}
