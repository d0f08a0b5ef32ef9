using System.Diagnostics;
using System.Text;

namespace RocketAspire.TestSupport.AppHosts;

/// <summary>The built AppHost as its user runs it, with everything it writes.</summary>
public sealed class AppHostProcess : IAsyncDisposable
{
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();

    private AppHostProcess(Process process)
    {
        _process = process;
        process.OutputDataReceived += (_, e) => Append(_output, e.Data);
        process.ErrorDataReceived += (_, e) => Append(_errors, e.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public string Output => Read(_output);

    public string Errors => Read(_errors);

    public int Id => _process.Id;

    /// <summary>What the ready line says between <c>store: </c> and its end.</summary>
    public string Store => Between("store: ", " (");

    public string NameServers => Between("name servers: ", "; store: ");

    public static AppHostProcess Start(params string[] args) => StartProgram(Checkout.Program("RocketAspire.AppHost"), args);

    /// <summary>Name servers and brokers alone, at free ports.</summary>
    public static AppHostProcess StartNodes(params string[] args) =>
        Start(["--console", "false", "--dashboard", "false", "--proxy", "false", "--port-offset", "auto", .. args]);

    public static AppHostProcess StartProgram(string executable, params string[] args)
    {
        var start = new ProcessStartInfo(executable, args)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        // As the launch profile of an AppHost does that has no developer certificate.
        start.Environment["ASPIRE_ALLOW_UNSECURED_TRANSPORT"] = "true";
        // The AppHost would read all authorities of the machine at each start. Only that of a fresh clone needs them, to restore packages.
        if (OperatingSystem.IsLinux() && executable.StartsWith(Checkout.Root, StringComparison.Ordinal))
            start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        return new AppHostProcess(Process.Start(start.Stoppable())!);
    }

    /// <summary>Runs it to its end.</summary>
    public static async Task<(int Code, string Output, string Errors)> RunAsync(params string[] args)
    {
        await using var process = Start(args);
        var code = await process.ExitAsync();
        return (code, process.Output, process.Errors);
    }

    public Task ReadyAsync() => SaidAsync("rocketmq is ready in ");

    public async Task SaidAsync(string text)
    {
        try
        {
            await Eventually.TrueAsync(
                $"the AppHost says '{text}'",
                () => Output.Contains(text, StringComparison.Ordinal)
                    || (_process.HasExited
                        ? throw new InvalidOperationException($"the AppHost ended with {_process.ExitCode} and said: {Output}{Errors}")
                        : false),
                ReadyLimit);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message}; it said: {Output}{Errors}", e);
        }
    }

    /// <summary>As Ctrl+C does; as a service manager does where interrupts are ignored.</summary>
    public Task<int> InterruptAsync()
    {
        _process.AskToStop(IgnoredSignals.Has(ChildProcesses.Interrupt) ? ChildProcesses.Terminate : ChildProcesses.Interrupt);
        return ExitAsync();
    }

    public async Task<int> ExitAsync()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(ReadyLimit);
        await _process.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.EndedAsync();
        }
        _process.Dispose();
    }

    private string Between(string before, string after)
    {
        var text = Output;
        var from = text.IndexOf(before, StringComparison.Ordinal) + before.Length;
        var to = text.IndexOf(after, from, StringComparison.Ordinal);
        return text[from..to];
    }

    private static void Append(StringBuilder text, string? line)
    {
        if (line is null) return;
        lock (text) text.Append(line).Append('\n');
    }

    private static string Read(StringBuilder text)
    {
        lock (text) return text.ToString();
    }
}
