using System.Text.Json;
using RocketAspire.Local;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary><c>rocketmq up</c> while it runs.</summary>
internal sealed class LocalUp : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop =
        CancellationTokenSource.CreateLinkedTokenSource(Ct);
    private readonly LineWatch _output = new();
    private readonly Task<ToolRun> _run;

    private LocalUp(string[] args) =>
        _run = ToolRun.OfAsync(host => host with { Output = _output, Stop = _stop.Token, ClusterStarted = cluster => Cluster = cluster },
            ["up", "-o", "json", .. args.Contains("--console") ? args : [.. args, "--console", "false"]]);

    public Task<ToolRun> Run => _run;

    public InProcessCluster? Cluster { get; private set; }

    public JsonElement Answer { get; private set; }

    public string NameServers => Answer.GetProperty("nameServers").GetString()!;

    public static async Task<LocalUp> StartAsync(params string[] args)
    {
        var up = new LocalUp(args);
        await Eventually.TrueAsync(
            "a started cluster", () => up._run.IsCompleted || up._output.Text.EndsWith("}\n", StringComparison.Ordinal));
        Assert.False(up._run.IsCompleted, up._run.IsCompleted ? (await up._run).Errors : "");
        up.Answer = JsonDocument.Parse(up._output.Text).RootElement;
        return up;
    }

    /// <summary>Runs a command on the cluster, and demands that it succeeds.</summary>
    public async Task<ToolRun> DoneAsync(params string[] args) => (await OfAsync(args)).Succeeded(args);

    public Task<ToolRun> OfAsync(params string[] args) => ToolRun.OfAsync([.. args, "-n", NameServers]);

    public async Task<ToolRun> StopAsync()
    {
        await _stop.CancelAsync();
        return await _run;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }
}
