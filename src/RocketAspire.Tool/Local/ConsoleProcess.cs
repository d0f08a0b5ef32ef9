using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using RocketAspire.Client;
using RocketAspire.Platform;

namespace RocketAspire.Tool.Local;

/// <summary>The web console as a child process. It ends when its standard input closes, and so also when the tool is killed.</summary>
/// <remarks>As a program of its own, it keeps its assemblies out of each other command.</remarks>
internal sealed class ConsoleProcess : IAsyncDisposable
{
    public const int UsualPort = 8082;

    private const string Program = "RocketAspire.Console.dll";
    private const string Ready = "console: ";

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    private readonly Process _process;
    private readonly TaskCompletionSource<string?> _url = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ConsoleProcess(ProcessStartInfo start, TextWriter errors)
    {
        _process = Process.Start(start)!;
        Exited = Task.WhenAll(Copy(_process.StandardOutput), Copy(_process.StandardError));
        _ = Exited.ContinueWith(_ => _url.TrySetResult(null), TaskScheduler.Default);

        // A read from a pipe blocks its thread on Windows, so the pool's threads don't do it.
        Task Copy(StreamReader reader) => Task.Factory.StartNew(() =>
        {
            while (reader.ReadLine() is { } line)
            {
                if (!line.StartsWith(Ready, StringComparison.Ordinal) || !_url.TrySetResult(line[Ready.Length..]))
                    errors.WriteLine(Ready + line);
            }
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public Task Exited { get; }

    /// <param name="switches">The console's own switches, beside those of the connection.</param>
    public static ConsoleProcess Start(RocketMQClientOptions cluster, IEnumerable<string> switches, TextWriter errors)
    {
        var program = Find() ?? throw new ToolException(ToolExit.Failed, $"this installation lacks {Program}; install the tool again");
        var runtime = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", "dotnet"));
        var dotnet = Path.ChangeExtension(runtime, SystemProcesses.Current.ProgramExtension);
        var start = new ProcessStartInfo(File.Exists(dotnet) ? dotnet : "dotnet", [
            program, "--namesrv=" + string.Join(';', cluster.NameServers), "--tls=" + (cluster.Tls is null ? "false" : "true"),
            "--ends-with-input", "--Logging:LogLevel:Default=Warning", .. switches,
        ])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = System.Text.Encoding.UTF8,
            StandardErrorEncoding = System.Text.Encoding.UTF8,
        };
        // Other users of the machine can read a command line, but not the environment.
        start.Environment["ROCKETMQ_ACCESS_KEY"] = cluster.Credentials?.AccessKey;
        start.Environment["ROCKETMQ_SECRET_KEY"] = cluster.Credentials?.SecretKey;
        try
        {
            return new(start, errors);
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new ToolException(ToolExit.Failed, $"the console can't be started: {e.Message}", e);
        }
    }

    /// <summary>Returns the address at which the console listens; null when it has ended or takes too long.</summary>
    public async Task<string?> WaitAsync(CancellationToken cancellationToken)
    {
        await ((Task)_url.Task).WaitAsync(StartLimit, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return _url.Task.IsCompleted ? await _url.Task : null;
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await Exited.WaitAsync(StopLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    /// <summary>The package has the console in a folder beside the tool. A build records where its own is.</summary>
    private static string? Find() => typeof(ConsoleProcess).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Where(static one => one.Key == "console").Select(static one => one.Value!).Prepend(Path.Combine("console", Program))
        .Select(static path => Path.GetFullPath(path, AppContext.BaseDirectory)).FirstOrDefault(File.Exists);
}
