using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>A stopped broker group starts again while a command runs.</summary>
public sealed class ReturningGroupTests : IAsyncLifetime
{
    private readonly TemporaryFolder _settings = new();
    private RocketMQTestServer _server = null!;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await DoneAsync("context add shop -n " + _server.ConnectionString);
        await DoneAsync("topic create Orders --queues 1");
        await DoneAsync("group create parcels");
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _settings.Dispose();
    }

    [Fact]
    public async Task A_tail_shows_only_the_new_messages_of_a_group_that_returns()
    {
        await DoneAsync("message send Orders earlier --count 4");
        await StopBAsync();
        using var stop = new CancellationTokenSource();
        var (output, errors) = (new LineWatch(), new LineWatch());
        var tail = ToolRun.OfAsync(
            host => host with { SettingsFolder = _settings.Path, Output = output, Errors = errors, Stop = stop.Token },
            "message", "tail", "Orders");
        await errors.WaitForAsync("broker-b", Ct);

        await _server.Brokers[1].StartAsync(Ct);
        await DoneAsync("topic update Orders --permission r --broker broker-a");
        await Eventually.TrueAsync("the route", async () =>
            (await _server.Admin.GetRouteAsync("Orders", Ct))!.QueueDatas.Any(static one => one.Perm == PermName.Read));
        await DoneAsync("message send Orders later");
        await output.WaitForAsync("later", Ct);
        await stop.CancelAsync();
        await tail;

        Assert.DoesNotContain("earlier", output.Text, StringComparison.Ordinal);
    }

    private async Task StopBAsync()
    {
        await _server.Brokers[1].StopAsync();
        await Eventually.TrueAsync("the end of broker-b", async () => await _server.Admin.Brokers.ListAsync(Ct) is [_]);
    }

    private Task<ToolRun> RunAsync(string line) => ToolRun.OfAsync(host => host with { SettingsFolder = _settings.Path }, line.Split(' '));

    private async Task<ToolRun> DoneAsync(string line)
    {
        var run = await RunAsync(line);
        Assert.True(run.ExitCode == 0, $"{line} ended with {run.ExitCode}: {run.Errors}");
        return run;
    }
}
