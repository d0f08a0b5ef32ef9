using System.Text.Json.Nodes;
using RocketAspire.Client;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Tests;

/// <summary>The cluster's command "Failover drill". <c>RocketMQ__Engine=distribution</c> runs these tests on Apache RocketMQ.</summary>
[Trait("Run", "Long")]
public sealed class DrillTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("dledger", Traits = ["Run", "Full"])]
    [InlineData("controller", Traits = ["Run", "Full"])]
    public async Task Each_of_two_drills_names_the_successor_and_leaves_the_cluster_as_it_was(string topology)
    {
        await using var app = await RunningApplication.StartAsync(cluster => cluster.WithTopology(topology).WithNameServers(1));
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
    [Trait("Run", "Full")]
    public async Task The_default_topology_passes_the_drill()
    {
        await using var app = await RunningApplication.StartAsync(static cluster => cluster.WithTopology("2m-2s-sync"));
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);

        var verdict = (await app.RunAsync("rocketmq", "drill"))!;

        Assert.Equal((0, 0, true), ((int?)verdict["lost"], (int?)verdict["unreadable"], (bool?)verdict["offsetKept"]));
    }

    [Fact]
    public async Task With_a_paused_asynchronous_slave_messages_are_unreadable_and_none_is_lost()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
            cluster.WithNameServers(1).WithMasterSlave(groups: 1, slavesPerMaster: 1, Replication.Async));
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        await app.RocketMQ.GetNode("broker-a-s").PauseAsync(Ct);

        var verdict = (await app.RunAsync("rocketmq", "drill"))!;

        Assert.InRange((int)verdict["unreadable"]!, 40, (int)verdict["acknowledged"]!);
        Assert.Equal((0, null, true), ((int?)verdict["lost"], (string?)verdict["successor"], (bool?)verdict["offsetKept"]));
        Assert.StartsWith("a slave serves reads and doesn't take over", (string?)verdict["promise"], StringComparison.Ordinal);
    }
}
