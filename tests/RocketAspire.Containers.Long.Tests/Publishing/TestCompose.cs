using System.Diagnostics;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>A Compose project with ports of its own, on Docker or Podman.</summary>
/// <param name="folder">The name of the folder with its files.</param>
internal sealed class TestCompose(string folder = "out") : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly PortBlock _ports = PortBlock.Reserve(static offset => PortCheck.IsFree(9876 + offset));
    private readonly Dictionary<string, string> _environment = [];
    private readonly string _project = $"rocketaspire-compose-{Environment.ProcessId}";
    private readonly CancellationTokenSource _stop = new();
    private Process? _service;
    private Task _checking = Task.CompletedTask;

    /// <summary>The folder to publish to.</summary>
    public string Output => _folder[folder];

    public string[] Switches => ["--publish", "compose", "--port-offset", $"{_ports.Offset}", "--compose-project", _project];

    public string NameServers => $"127.0.0.1:{9876 + _ports.Offset};127.0.0.1:{9877 + _ports.Offset}";

    /// <summary>With these, <c>rocketmq</c> reaches the project.</summary>
    public string[] ToolOptions =>
        ["--with", string.Join(' ', ["env", .. _environment.Select(static pair => $"{pair.Key}={pair.Value}"), "docker-compose"])];

    public string Project => _project;

    public bool IsUp { get; private set; }

    public string ContainerOf(string service) => $"{_project}-{service}-1";

    /// <summary>Compose speaks Docker's API, which Podman serves on request.</summary>
    public async Task ConnectAsync()
    {
        Programs.Need("docker-compose", "the Compose files aren't started");
        if (ContainerProgram.Find(null).Name != "podman") return;
        var socket = _folder["podman.sock"];
        _environment["DOCKER_HOST"] = "unix://" + socket;
        _service = Process.Start("podman", ["system", "service", "--time=0", "unix://" + socket]);
        await Eventually.TrueAsync("Podman's socket", () => File.Exists(socket));
        _checking = CheckHealthAsync();
    }

    public Task UpAsync(params string[] services)
    {
        IsUp = true;
        return RunAsync(["up", "--detach", "--wait", .. services]);
    }

    /// <summary>Runs a command that may start containers, and may fail.</summary>
    public Task<(int Code, string Output)> AskAsync(params string[] args)
    {
        IsUp = true;
        return Programs.RunAsync(TimeSpan.FromMinutes(10), Output, _environment, "docker-compose", args);
    }

    public Task<string> RunAsync(params string[] args) =>
        PublishedShop.RunAsync(Output, _environment, "docker-compose", ["--progress", "quiet", .. args]);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _checking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (IsUp) await RunAsync("down", "--volumes", "--remove-orphans", "--timeout", "0");
        _service?.Kill();
        _service?.WaitForExit();
        _service?.Dispose();
        _stop.Dispose();
        _ports.Dispose();
        _folder.Dispose();
    }

    /// <summary>Without systemd, Podman runs a health check only when a caller asks for it.</summary>
    private async Task CheckHealthAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2));
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            var (_, all) = await PodmanAsync("ps", "--filter", $"name={_project}", "--format", "{{.Names}} {{.Status}}");
            foreach (var line in all.Split('\n').Where(static one => one.Contains("(starting)") || one.Contains("(unhealthy)")))
                await PodmanAsync("healthcheck", "run", line.Split(' ')[0]);
        }

        static Task<(int, string)> PodmanAsync(params string[] args) => Programs.RunAsync("/", null, "podman", args);
    }
}
