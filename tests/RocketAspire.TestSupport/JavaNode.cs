using System.Diagnostics;

namespace RocketAspire.TestSupport;

/// <summary>A node of Apache RocketMQ in a Java process with a small heap.</summary>
public sealed class JavaNode : IAsyncDisposable
{
    private static readonly string[] Packages = ["java.lang", "java.nio", "sun.nio.ch", "jdk.internal.ref", "jdk.internal.misc"];

    private readonly RunningProgram _java;

    /// <param name="distribution">The unpacked release, which the node only reads.</param>
    /// <param name="home">The node's folder for settings, logs and data.</param>
    /// <param name="arguments">Properties, the main class and its arguments.</param>
    public JavaNode(string distribution, string home, IEnumerable<string> arguments)
    {
        foreach (var logSettings in Directory.EnumerateFiles(Path.Combine(distribution, "conf"), "*.xml"))
            File.Copy(logSettings, Path.Combine(home, "conf", Path.GetFileName(logSettings)), overwrite: true);
        string[] all =
        [
            // Java 8 doesn't know --add-opens.
            "-Xms32m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-XX:+IgnoreUnrecognizedVMOptions",
            // The default is the heap's size. Large messages exhaust that, and the broker then stops answering pops.
            "-XX:MaxDirectMemorySize=4g",
            .. Packages.Select(static package => $"--add-opens=java.base/{package}=ALL-UNNAMED"),
            $"-Duser.home={home}", $"-Djava.io.tmpdir={home}", "-Djava.net.preferIPv4Stack=true",
            "-cp", Path.Combine(home, "conf") + Path.PathSeparator + Path.Combine(distribution, "lib", "*"),
            .. arguments,
        ];
        var java = Environment.GetEnvironmentVariable("JAVA_HOME") is { Length: > 0 } jdk ? Path.Combine(jdk, "bin", "java") : "java";
        _java = new(new ProcessStartInfo(java, all) { WorkingDirectory = home, Environment = { ["ROCKETMQ_HOME"] = home } });
    }

    public RunningProgram Program => _java;

    public async Task StartedAsync()
    {
        string[] successes = ["boot success", "startup successfully"];
        await _java.PrintsAsync("a successful start", () => successes.Any(_java.OutputAndErrors.Contains), TimeSpan.FromMinutes(3));
        Assert.False(_java.HasExited, $"the node ended: {_java}");
    }

    public ValueTask DisposeAsync()
    {
        _java.Dispose();
        return ValueTask.CompletedTask;
    }
}
