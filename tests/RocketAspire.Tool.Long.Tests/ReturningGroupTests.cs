using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>A stopped broker group starts again while a command runs.</summary>
public sealed class ReturningGroupTests : ContextCase
{
    [Fact]
    public async Task A_tail_shows_only_the_new_messages_of_a_group_that_returns()
    {
        await DoneAsync("message send Orders earlier --count 4");
        await StopBAsync();
        using var stop = new CancellationTokenSource();
        var (output, errors) = (new LineWatch(), new LineWatch());
        var tail = ToolRun.OfAsync(
            host => host with { SettingsFolder = Settings.Path, Output = output, Errors = errors, Stop = stop.Token },
            "message", "tail", "Orders");
        await errors.WaitForAsync("broker-b", Ct);

        await Server.Brokers[1].StartAsync(Ct);
        await DoneAsync("topic update Orders --permission r --broker broker-a");
        await Eventually.TrueAsync("the route", async () =>
            (await Server.Admin.GetRouteAsync("Orders", Ct))!.QueueDatas.Any(static one => one.Perm == PermName.Read));
        await DoneAsync("message send Orders later");
        await output.WaitForAsync("later", Ct);
        await stop.CancelAsync();
        await tail;

        Assert.DoesNotContain("earlier", output.Text, StringComparison.Ordinal);
    }
}
