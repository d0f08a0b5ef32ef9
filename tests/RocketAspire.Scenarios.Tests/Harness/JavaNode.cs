using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>A node of Apache RocketMQ in a Java process with a small heap.</summary>
internal sealed class JavaNode : IAsyncDisposable
{
    private static readonly string[] Packages = ["java.lang", "java.nio", "sun.nio.ch", "jdk.internal.ref", "jdk.internal.misc"];

    private readonly ConcurrentQueue<string> _output = [];
    private readonly Process _process;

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
        var start = new ProcessStartInfo(java, all)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = home,
        };
        start.Environment["ROCKETMQ_HOME"] = home;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Waits until the node prints that it has started.</summary>
    public Task StartedAsync() => Eventually.TrueAsync($"the start of {_process.StartInfo.WorkingDirectory}", () =>
    {
        Assert.False(_process.HasExited, $"{_process.StartInfo.WorkingDirectory} ended:\n{string.Join('\n', _output)}");
        return _output.Any(static line => line.Contains("boot success", StringComparison.Ordinal)
            || line.Contains("startup successfully", StringComparison.Ordinal));
    }, TimeSpan.FromMinutes(3));

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.EndedAsync();
        _process.Dispose();
    }
}
