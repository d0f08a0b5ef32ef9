using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Tests;

/// <summary>Failover as a user's test asserts it. <c>RocketMQ__Engine=distribution</c> runs these tests on Apache RocketMQ.</summary>
public sealed class FailoverTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly int[] Packed = [.. Enumerable.Range(1, 20)];
    private static readonly int[] Waiting = [.. Enumerable.Range(21, 20)];
    private static readonly int[] Later = [.. Enumerable.Range(41, 20)];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_killed_master_loses_no_acknowledged_order_and_the_other_master_takes_the_next_ones()
    {
        await using var builder =
            await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(["--proxy", "false"], Ct);
        // The test expects each order to be acknowledged, and a slave on a busy machine can need more than the default of 1 s.
        builder.CreateResourceBuilder<RocketMQClusterResource>("rocketmq").WithBrokerSetting("slaveTimeout", "3000");
        await using var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct).WaitAsync(Limit, Ct);
        var rocketmq = app.GetRocketMQ();
        await rocketmq.WaitUntilHealthyAsync(Ct);
        await using var shop = new Shop(rocketmq, (await app.GetConnectionStringAsync("rocketmq", Ct))!);
        await shop.PlaceAsync(Packed);
        Assert.Equal(Packed, await shop.PackAsync());
        await rocketmq.WaitUntilOffsetsReplicatedAsync("Orders", "parcels", cancellationToken: Ct);
        var group = (await shop.PlaceAsync(Waiting)).First();

        await using var outage = await rocketmq.StartOutageAsync(group, cancellationToken: Ct);

        Assert.DoesNotContain(group, await shop.PlaceAsync(Later));
        // The master is still down, so its orders and the group's place come from its slave.
        Assert.Equal([.. Waiting, .. Later], await shop.PackAsync());
        await outage.EndAsync(Ct);
        await rocketmq.WaitUntilHealthyAsync(Ct);
    }

    [Fact]
    public async Task After_a_time_without_a_leader_another_node_leads_and_the_group_continues_at_its_place()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
            cluster.WithTopology("dledger").WithNameServers(1).AddTopic("orders", "Orders"));
        await using var shop = await app.OpenShopAsync();
        await shop.PlaceAsync(Packed);
        Assert.Equal(Packed, await shop.PackAsync());
        await app.RocketMQ.WaitUntilOffsetsReplicatedAsync("Orders", "parcels", cancellationToken: Ct);
        await shop.PlaceAsync(Waiting);

        await using var outage = await app.RocketMQ.StartOutageAsync(Ct);
        await shop.AssertRefusedAsync(0);
        await outage.EndAsync(Ct);

        Assert.NotEqual(Assert.Single(outage.Leaders), await app.RocketMQ.GetLeaderAsync("broker-a", Ct));
        await shop.PlaceAsync(Later);
        Assert.Equal([.. Waiting, .. Later], await shop.PackAsync());
    }

    [Theory]
    [InlineData("dledger", null, Traits = ["Run", "Medium"])]
    [InlineData("controller", null, Traits = ["Run", "Full"])]
    [InlineData("dledger", "5.5", Traits = ["Run", "Full"])]
    [InlineData("controller", "5.5", Traits = ["Run", "Full"])]
    public async Task A_killed_leader_is_replaced_and_no_acknowledged_order_is_lost(string topology, string? release)
    {
        using var folder = new TemporaryFolder();
        await using var app = await RunningApplication.StartAsync(cluster =>
        {
            if (release is not null) cluster.BehaveLike(release);
            var orders = cluster.WithTopology(topology).WithNameServers(1).WithoutAutoCreation().AddTopic("orders", "Orders");
            var parcels = cluster.AddConsumerGroup("parcels").WithSubscription(orders);
            cluster.ApplicationBuilder
                .AddExecutable("late", TestProgram.Command, ".", TestProgram.Arguments("variables", "PARCELS_GROUP", folder["env"]))
                .WithReference(parcels).WaitFor(parcels).WithExplicitStart();
        });
        var leader = await app.RocketMQ.GetLeaderAsync("broker-a", Ct);
        await using var shop = new Shop(app.RocketMQ, await app.ConnectionStringAsync("orders"));
        await shop.PlaceAsync(Waiting);

        await leader.KillAsync(Ct);
        Assert.Equal(KnownResourceStates.Exited, app.Shown(leader.Name).State?.Text);
        Assert.DoesNotContain("Healthy:", app.Health("rocketmq"), StringComparison.Ordinal);
        Assert.Contains($"{leader.Name}: killed by the command Kill", app.Health("rocketmq"), StringComparison.Ordinal);
        var next = await app.RocketMQ.WaitForLeaderAsync("broker-a", otherThan: leader, Ct);
        Assert.Equal([next.Name], app.RocketMQ.Nodes.Where(node => RoleInList(app, node) == "leader").Select(static node => node.Name));
        await Eventually.TrueAsync("only the killed node to be missed", () =>
            app.Health("rocketmq") == $"Degraded: {leader.Name}: killed by the command Kill", Limit);

        await app.RunAsync("late", KnownResourceCommands.StartCommand).WaitAsync(Limit, Ct);
        await Eventually.TrueAsync("a waiting service to start while a node is down", () => File.Exists(folder["env"]), Limit);
        await shop.PlaceAsync(Later);
        Assert.Equal([.. Waiting, .. Later], await shop.PackAsync());

        await leader.StartAsync(Ct);
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        Assert.Equal(["follower", "follower", "leader", "name server"], app.RocketMQ.Nodes.Select(node => RoleInList(app, node)).Order());
    }

    [Fact]
    [Trait("Run", "Full")]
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
    [Trait("Run", "Full")]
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

    private static string? RoleInList(RunningApplication app, RocketMQNodeHandle node) =>
        app.Shown(node.Name).Urls.SingleOrDefault(static url => !url.IsInternal)?.DisplayProperties.DisplayName;
}
