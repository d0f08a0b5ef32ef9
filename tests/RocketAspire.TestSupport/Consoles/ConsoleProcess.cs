using System.Diagnostics;

namespace RocketAspire.TestSupport.Consoles;

/// <summary>Runs the console as a process at a free port.</summary>
public sealed class ConsoleProcess : IAsyncDisposable
{
    private const string AddressLabel = "console: ";

    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);

    private readonly RunningProgram _program;

    private ConsoleProcess(ProcessStartInfo start) => _program = new(start);

    public Uri Url { get; private set; } = new("http://127.0.0.1");

    public HttpClient Http { get; } = new(new HttpClientHandler { UseCookies = false }) { Timeout = TimeSpan.FromMinutes(2) };

    public long WorkingSet
    {
        get
        {
            _program.Process.Refresh();
            return _program.Process.WorkingSet64;
        }
    }

    public static string Sources => Path.Combine(Checkout.Root, "src", "RocketAspire.Console");

    /// <summary>The folder for screenshots and reports.</summary>
    public static string Artifacts => Path.Combine(Checkout.Root, "artifacts", "console");

    public static async Task<ConsoleProcess> StartAsync(string nameServers, params string[] more)
    {
        var console = new ConsoleProcess(
            Command([
                "--namesrv",
                nameServers,
                "--urls",
                "http://127.0.0.1:0",
                .. more.Contains("--data") ? more : [.. more, "--data", "off"],
            ])
        );
        try
        {
            await console._program.PrintsAsync("its address", () => console.AddressLine() is not null, StartLimit);
            console.Url = new Uri(console.AddressLine()![AddressLabel.Length..]);
            console.Http.BaseAddress = console.Url;
            return console;
        }
        catch
        {
            await console.DisposeAsync();
            throw;
        }
    }

    public static async Task<(int Code, string Error)> RunAsync(params string[] args)
    {
        var (code, _, errors) = await RunningProgram.RunAsync(Command(args), StartLimit, TestContext.Current.CancellationToken);
        return (code, errors);
    }

    public ValueTask DisposeAsync()
    {
        Http.Dispose();
        _program.Dispose();
        return ValueTask.CompletedTask;
    }

    private static ProcessStartInfo Command(IEnumerable<string> args)
    {
        // Long runs test a copy, so that builds don't replace the running files.
        var assembly = Environment.GetEnvironmentVariable("CONSOLE_UNDER_TEST") ?? Checkout.Program("src/RocketAspire.Console", ".dll");
        var start = new ProcessStartInfo("dotnet", [assembly, .. args]);
        start.Environment.Remove("NAMESRV_ADDR");
        return start;
    }

    private string? AddressLine() =>
        _program.OutputLines.FirstOrDefault(static line => line.StartsWith(AddressLabel, StringComparison.Ordinal));
}
