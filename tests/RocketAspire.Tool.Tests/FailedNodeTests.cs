using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary><c>rocketmq up</c> with temporary data, after an invariant of a broker has failed.</summary>
public sealed class FailedNodeTests
{
    private static readonly string[] Options = ["--port-offset", "auto", "--proxy", "false"];

    [Fact]
    public async Task The_store_stays_and_starts_again_with_its_messages()
    {
        await using var up = await LocalUp.StartAsync(Options);
        var data = up.Answer.GetProperty("data").GetString()!;
        await up.DoneAsync("topic", "create", "Orders");
        await up.DoneAsync("message", "send", "Orders", "evidence");

        up.Cluster!.Brokers[0].Broker!.Store.Invariants.Break("a reason");

        var run = await up.Run;
        Assert.Equal(ToolExit.Failed, run.ExitCode);
        Assert.Contains($"broker-a: a reason; the data stays in {data}", run.Errors, StringComparison.Ordinal);
        await using (var again = await LocalUp.StartAsync([.. Options, "--data-path", data]))
            Assert.Contains("evidence", (await again.DoneAsync("message", "find", "Orders")).Output, StringComparison.Ordinal);
        Directory.Delete(data, recursive: true);
    }

    [Fact]
    public async Task The_other_brokers_go_on_and_the_exit_code_tells_of_the_failure()
    {
        await using var up = await LocalUp.StartAsync([.. Options, "--topology", "2m-noslave"]);
        var (failing, other) = (up.Cluster!.Brokers[0], up.Cluster.Brokers[1]);

        failing.Broker!.Store.Invariants.Break("a reason");

        await Eventually.TrueAsync("the broker has stopped", () => failing.Broker is null);
        await Eventually.TrueAsync("the other takes a topic", async () => (await up.OfAsync("topic", "create", "Orders")).ExitCode == 0);
        Assert.NotNull(other.Broker);
        var run = await up.StopAsync();
        Assert.Equal(ToolExit.Failed, run.ExitCode);
        Assert.Contains("broker-a has stopped, and the other brokers go on: a reason", run.Errors, StringComparison.Ordinal);
        Directory.Delete(up.Cluster.Folder, recursive: true);
    }
}
