using RocketAspire.Platform;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <summary>
/// A <c>JAVA_HOME</c> whose <c>java</c> is a script that starts the Java that the engine checked. Apache's scripts find Java in different
/// ways: 4.9 in <c>JAVA_HOME</c>, 5.x beside the <c>javac</c> in <c>PATH</c>, which a JRE lacks. The script also removes their option
/// that logs garbage collections to shared memory, where the files would stay.
/// </summary>
internal static class JavaShim
{
    private const string FolderName = "java";

    public static string HomeIn(string dataPath) => Path.Combine(dataPath, FolderName);

    public static string BinIn(string dataPath) => Path.Combine(dataPath, FolderName, "bin");

    public static void Write(string dataPath, JavaRuntime java)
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
            WriteScript(Path.Combine(BinIn(dataPath), name), "Java", () => script, (UnixFileMode)0b111_101_101);
    }

    /// <param name="started">What the script starts, for the error message.</param>
    public static void WriteScript(string file, string started, Func<string> script, UnixFileMode? mode = null)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, script().ReplaceLineEndings("\n"));
            if (mode is not null) SystemFiles.Current.SetMode(file, mode.Value);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RocketMQSettingException(
                $"the script that starts {started} can't be written: {e.Message.ReplaceLineEndings(" ")}",
                RocketMQSettingException.Machine
            );
        }
    }
}
