using RocketAspire.AppHost.Tests;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests.Failover;

/// <summary>The commands of a cluster. <c>RocketMQ__Engine=distribution</c> runs these tests on Apache RocketMQ.</summary>
public sealed class ClusterCommandTests
{
    private static readonly int[] Waiting = [.. Enumerable.Range(1, 20)];

    [Fact]
    public async Task A_cluster_starts_stops_and_restarts_by_its_commands_and_keeps_its_messages()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
            cluster.WithTopology("single").WithExplicitStart().AddTopic("orders", "Orders"));
        await Eventually.TrueAsync("the cluster to wait", () => app.Shown("rocketmq").State?.Text == KnownResourceStates.NotStarted);
        await app.RunAsync("rocketmq", "start");
        await using var shop = await app.OpenShopAsync();
        await shop.PlaceAsync(Waiting);

        var master = await app.RocketMQ.GetLeaderAsync("broker-a", Ct);
        await Assert.ThrowsAsync<InvalidOperationException>(() => app.RocketMQ.WaitForLeaderAsync("broker-a", master, Ct));
        await Assert.ThrowsAsync<ArgumentException>(() => app.RocketMQ.GetLeaderAsync("broker-x", Ct));
        Assert.Equal("broker-a", (string?)(await app.RunAsync("rocketmq", "kill-leader"))!["node"]);
        Assert.Equal("Unhealthy: broker-a: killed by the command Kill", app.Health("rocketmq"));
        var again = await app.TryAsync("rocketmq", "kill-leader");
        Assert.Equal("broker-a has no leader without broker-a; 'start' starts a node", again.Message);
        var refused = await app.TryAsync("broker-a", "pause");
        Assert.Equal("broker-a doesn't run, so 'pause' has no effect; 'start' starts it", refused.Message);
        var limit = app.RocketMQ.WaitTimeout;
        app.RocketMQ.WaitTimeout = TimeSpan.FromMilliseconds(100);
        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => app.RocketMQ.GetLeaderAsync("broker-a", Ct));
        Assert.Equal("waited 0.1 s for a leader of broker-a: broker-a: killed by the command Kill", timeout.Message);
        app.RocketMQ.WaitTimeout = limit;

        await app.RunAsync("rocketmq", "restart");
        Assert.Equal(["Healthy: ", "Healthy: "], [app.Health("rocketmq"), app.Health("orders")]);
        Assert.Equal(Waiting, await shop.PackAsync());
        await app.RunAsync("rocketmq", "stop");
        Assert.All(["rocketmq", "orders", "broker-a", "namesrv-1"], name =>
            Assert.Contains(app.Shown(name).State?.Text, KnownResourceStates.TerminalStates));
    }

    [Fact]
    public async Task A_group_without_a_majority_has_no_leader_to_kill()
    {
        await using var app = await RunningApplication.StartAsync(static cluster => cluster.WithTopology("dledger").WithNameServers(1));
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        var first = (string?)(await app.RunAsync("rocketmq", "kill-leader"))!["node"];
        var second = (string?)(await app.RunAsync("rocketmq", "kill-leader"))!["node"];

        var third = await app.TryAsync("rocketmq", "kill-leader");

        var killed = string.Join(" or ", ((string?[])[first, second]).Order());
        Assert.Equal($"broker-a has no leader without {killed}; 'start' starts a node", third.Message);
    }
}
