using System.Text.Json.Nodes;
using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The cluster's command "Failover drill". <c>RocketMQ__Engine=distribution</c> runs those without faults on Apache.</summary>
public sealed class DrillTests
{
    [Fact]
    public async Task Each_of_two_drills_names_the_successor_and_leaves_the_cluster_as_it_was()
    {
        await using var app = await RunningApplication.StartAsync(static cluster => cluster.WithTopology("controller").WithNameServers(1));
        for (var round = 0; round < 2; round++)
        {
            await app.RocketMQ.WaitUntilHealthyAsync(Ct);
            var leader = await app.RocketMQ.GetLeaderAsync("broker-a", Ct);

            var results = await Task.WhenAll(app.TryAsync("rocketmq", "drill"), app.TryAsync("rocketmq", "drill"));

            Assert.Contains(results, static one => one.Message == "a drill is running on rocketmq; wait for its verdict");
            var result = results.Single(static one => one.Message?.StartsWith("a drill is running", StringComparison.Ordinal) != true);
            Assert.True(result.Success, result.Message);
            var verdict = JsonNode.Parse(result.Data!.Value)!;
            TestContext.Current.TestOutputHelper!.WriteLine(result.Data.Value);
            Assert.Equal(leader.Name, (string?)verdict["stopped"]);
            Assert.Equal((await app.RocketMQ.GetLeaderAsync("broker-a", Ct)).Name, (string?)verdict["successor"]);
            Assert.Equal((0, 0, true), ((int?)verdict["lost"], (int?)verdict["unreadable"], (bool?)verdict["offsetKept"]));
        }

        await using var connection = RocketMQConnection.Create(await app.ConnectionStringAsync("rocketmq"));
        var admin = new RocketMQAdmin(connection);
        var names = (await admin.GetTopicsAsync(Ct)).Concat((await admin.Groups.ListAsync(Ct)).Select(static group => group.Name));
        Assert.DoesNotContain(names, static name => name.Contains("drill", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_slow_asynchronous_slave_leaves_messages_unreadable_and_one_that_copies_nothing_keeps_its_master_running()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
            cluster.WithNameServers(1).WithMasterSlave(groups: 1, slavesPerMaster: 1, Replication.Async));
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        await app.RunAsync("broker-a", "slow-network", ("delay", "500ms"), ("to", "broker-a-s"));

        var verdict = (await app.RunAsync("rocketmq", "drill", ("group", "broker-a")))!;

        Assert.InRange((int)verdict["unreadable"]!, 1, (int)verdict["acknowledged"]!);
        Assert.Equal((0, null, true), ((int?)verdict["lost"], (string?)verdict["successor"], (bool?)verdict["offsetKept"]));
        Assert.StartsWith("a slave serves reads and doesn't take over", (string?)verdict["promise"], StringComparison.Ordinal);
        Assert.Contains("  lost           0", verdict["table"]!.AsArray().GetValues<string>());

        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        await app.RunAsync("broker-a", "isolate", ("from", "broker-a-s"));
        Assert.Matches("broker-a keeps running, .* Repair broker-a-s first", (await app.TryAsync("rocketmq", "drill")).Message);
        await Eventually.TrueAsync("the slave's health", () => app.Health("broker-a-s").StartsWith("Degraded", StringComparison.Ordinal));
        Assert.Matches(@"lacks \d+ bytes of the log of broker-a", app.Health("broker-a-s"));
    }
}
