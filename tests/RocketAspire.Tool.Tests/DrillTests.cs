using RocketAspire.Client;
using RocketAspire.Clusters.Drills;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Tests.Deployments;

namespace RocketAspire.Tool.Tests;

/// <summary><c>rocketmq drill</c>.</summary>
public sealed class DrillTests
{
    [Fact]
    public async Task On_DLedger_another_node_takes_over_and_nothing_is_lost()
    {
        var run = await ToolRun.OfAsync("drill", "--topology", "dledger", "-o", "json");

        Assert.True(run.ExitCode == 0, run.Errors + run.Output);
        Assert.NotEqual(run.Json.GetProperty("stopped").GetString(), run.Json.GetProperty("successor").GetString());
        Assert.InRange(run.Json.GetProperty("acknowledged").GetInt32(), 60, int.MaxValue);
        Assert.Equal((0, 0), (run.Json.GetProperty("lost").GetInt32(), run.Json.GetProperty("unreadable").GetInt32()));
        Assert.Contains("one copying interval", run.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("drill", 2, "--topology dledger")]
    [InlineData("drill out --topology dledger", 2, "leave out either it or the folder")]
    [InlineData("drill --topology dledger --with ssh", 2, "--with is for a published cluster")]
    [InlineData("drill --topology dledger --close-topics", 2, "--close-topics is for a published cluster")]
    [InlineData("drill --topolgy dledger", 2, "knows no '--topolgy'; did you mean --topology?")]
    [InlineData("drill --topology ring", 2, "allowed: 2m-2s-sync")]
    [InlineData("drill --topology single --broker broker-x", 4, "there are broker-a")]
    [InlineData("drill no-such-folder", 2, "has no rocketmq-record.yml")]
    public async Task A_wrong_argument_is_one_line(string line, int code, string words) =>
        (await ToolRun.OfAsync(line.Split(' '))).Failed(code, words);

    [Theory]
    [InlineData("n")]
    [InlineData(null)]
    public async Task Without_a_yes_no_program_reaches_a_published_cluster(string? answer)
    {
        using var folder = new TemporaryFolder();
        var settings = new Dictionary<string, string> { ["publishedRevision"] = "r1" };
        await using var server = await RocketMQTestServer.StartAsync(new() { BrokerSettings = settings }, Ct);
        await EngineDeployment.RecordAsync(server, folder, revision: "r1");

        var run = await ToolRun.OfAsync(host => host with { ReadLine = () => answer }, "drill", folder.Path, "--with", "no-such-program");

        Assert.Equal((1, ""), (run.ExitCode, run.Output));
        Assert.Contains("Continue? [y/N]", run.Errors, StringComparison.Ordinal);
        Assert.Contains("no node was stopped; answer y, or pass --yes", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_master_that_comes_back_without_its_log_fails_the_drill_with_the_lost_messages()
    {
        await using var site = await DrillSite.StartAsync("single");

        var verdict = await site.DrillAsync(Ct, afterStop: () =>
        {
            foreach (var part in (string[])["commitlog", "consumequeue"])
                Directory.Delete(Path.Combine(site.Cluster.Topology.Brokers[0].StoreDirectory, part), recursive: true);
        });

        Assert.InRange(verdict.Lost, 40, verdict.Acknowledged - 20);
        Assert.StartsWith($"failed: broker-a lost {verdict.Lost} acknowledged messages", verdict.Conclusion, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dledger", "leader")]
    [InlineData("controller", "leader")]
    [InlineData("2m-2s-sync", "node")]
    public async Task A_group_that_would_lose_its_majority_or_its_last_node_keeps_its_leader(string topology, string lost)
    {
        await using var site = await DrillSite.StartAsync(topology);
        var listed = (await new RocketMQAdmin(site.Connection).GetClusterInfoAsync(Ct)).BrokerAddrTable["broker-a"].BrokerAddrs;
        var follower = site.Cluster.Brokers.First(node => listed.Any(one => one.Key != 0 && one.Value == node.Address));
        await follower.StopAsync();

        var refusal = await Assert.ThrowsAsync<DrillException>(() => site.DrillAsync(Ct, static () => Assert.Fail("a node has stopped")));

        Assert.Contains($"no working {lost} without {follower.Name}. Repair {follower.Name}", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await site.LeftoversAsync());
    }
}
