using System.Diagnostics;

namespace RocketAspire.TestSupport.AppHosts;

/// <summary>The built AppHost as its user runs it, with everything it writes.</summary>
public sealed class AppHostProcess : IAsyncDisposable
{
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(60);

    private readonly RunningProgram _program;

    private AppHostProcess(RunningProgram program) => _program = program;

    public string Output => WithLineFeeds(_program.OutputLines);

    public string Errors => WithLineFeeds(_program.ErrorLines);

    public int Id => _program.Id;

    /// <summary>What the ready line says between <c>store: </c> and its end.</summary>
    public string Store => Between("store: ", " (");

    public string NameServers => Between("name servers: ", "; store: ");

    public static AppHostProcess Start(params string[] args) => StartProgram(Checkout.Program("RocketAspire.AppHost"), args);

    /// <summary>Name servers and brokers alone, at free ports.</summary>
    public static AppHostProcess StartNodes(params string[] args) =>
        Start(["--console", "false", "--dashboard", "false", "--proxy", "false", "--port-offset", "auto", .. args]);

    public static AppHostProcess StartProgram(string executable, params string[] args) => Start(new ProcessStartInfo(executable, args));

    public static AppHostProcess Start(ProcessStartInfo start)
    {
        // As the launch profile of an AppHost does that has no developer certificate.
        start.Environment["ASPIRE_ALLOW_UNSECURED_TRANSPORT"] = "true";
        // The AppHost would read all authorities of the machine at each start. Only that of a fresh clone needs them, to restore packages.
        if (OperatingSystem.IsLinux() && start.FileName.StartsWith(Checkout.Root, StringComparison.Ordinal))
            start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        return new AppHostProcess(new RunningProgram(start.Stoppable()));
    }

    public static async Task<(int Code, string Output, string Errors)> RunAsync(params string[] args)
    {
        await using var process = Start(args);
        var code = await process.ExitAsync();
        return (code, process.Output, process.Errors);
    }

    public Task ReadyAsync() => SaidAsync("rocketmq is ready in ");

    public Task SaidAsync(string text, TimeSpan? limit = null) =>
        _program.PrintsAsync($"'{text}'", () => Output.Contains(text, StringComparison.Ordinal), limit ?? ReadyLimit);

    /// <summary>As Ctrl+C does; as a service manager does where interrupts are ignored.</summary>
    public Task<int> InterruptAsync()
    {
        _program.Process.AskToStop(IgnoredSignals.Has(ChildProcesses.Interrupt) ? ChildProcesses.Terminate : ChildProcesses.Interrupt);
        return ExitAsync();
    }

    public Task<int> ExitAsync() => _program.ExitAsync(ReadyLimit).WaitAsync(TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        using var program = _program;
        if (program.HasExited) return;
        // Its children live on, because they stop the nodes and remove the store.
        program.Process.Kill();
        await program.ExitAsync(ReadyLimit);
    }

    private string Between(string before, string after)
    {
        var text = Output;
        var from = text.IndexOf(before, StringComparison.Ordinal) + before.Length;
        var to = text.IndexOf(after, from, StringComparison.Ordinal);
        return text[from..to];
    }

    private static string WithLineFeeds(IEnumerable<string> lines) => string.Concat(lines.Select(static line => line + '\n'));
}
