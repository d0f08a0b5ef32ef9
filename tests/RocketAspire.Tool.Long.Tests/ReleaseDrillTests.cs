using RocketAspire.Client;
using RocketAspire.Clusters.Drills;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Tests.Deployments;

namespace RocketAspire.Tool.Long.Tests;

/// <summary><c>rocketmq drill</c> on imitations of releases, whose replicas copy offsets slowly or never.</summary>
public sealed class ReleaseDrillTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("dledger")]
    [InlineData("2m-2s-sync")]
    public async Task As_5_5_the_stopped_group_loses_its_offset(string topology)
    {
        var run = await ToolRun.OfAsync("drill", "--topology", topology, "--behave-like", "5.5");

        Assert.Equal(1, run.ExitCode);
        Assert.Matches(@"offset +lost: broker-a-\w+ had 0 instead of \d+", run.Output);
        Assert.Matches("release +RocketMQ 5.5.0 with replicas: .*--offsets-repair true", run.Output);
        Assert.Matches(@"\n  lost +0\r?\n", run.Output);
    }

    [Fact]
    public async Task On_a_published_5_5_only_the_drills_own_group_loses_its_offset_and_a_failed_start_is_repeated()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3, BehaveLike = "5.5" }, Ct);
        await EngineReplicationTests.ConsumeAsync(server);
        await EngineDeployment.RecordAsync(server, Folder);
        using var deployment = new EngineDeployment(FormerFolder.Open(Folder.Path), server) { FailingStarts = 1 };
        await using var cluster = await RunningCluster.LookAsync(deployment, new() { NameServers = [server.ConnectionString] }, Ct);
        var nodes = new DeployedDrillNodes(deployment, cluster, "broker-a", new(Eventually.Limit), Ignore);

        var verdict = await new FailoverDrill(cluster.Connection, nodes, Eventually.Limit, Ignore).RunAsync(Ct);

        Assert.NotNull(verdict.LostOffset);
        var leader = await server.WaitForLeaderAsync(cancellationToken: Ct);
        Assert.Equal(1, await server.Admin.Groups.GetOffsetAsync(leader.Address, "Orders", 0, "Billing", Ct));
    }

    [Fact]
    public async Task On_a_published_cluster_topics_close_and_reopen_and_a_group_keeps_what_it_has_read_from_the_slave()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2, SlavesPerMaster = 1, BehaveLike = "5.3" }, Ct);
        await server.CreateTopicAsync("Orders", 1, Ct);
        await server.CreateGroupAsync("Billing", cancellationToken: Ct);
        var addresses = server.Brokers.ToDictionary(static one => one.Name, static one => one.Address);
        await EngineDeployment.RecordAsync(server, Folder);
        using var deployment = new EngineDeployment(FormerFolder.Open(Folder.Path), server);
        deployment.Stopped = _ => deployment.CommitAtSlaveAsync(1);
        await using var cluster = await RunningCluster.LookAsync(deployment, new() { NameServers = [server.ConnectionString] }, Ct);
        await new MessageSender(cluster.Connection)
            .SendAsync(addresses["broker-a"], new("Orders", "broker-a", 0), new("Orders", "one"u8.ToArray()), Ct);
        List<string> said = [];
        var settings = new RestartSettings(Eventually.Limit) { ClosesTopics = true, RoutePoll = TimeSpan.FromMilliseconds(400) };
        var nodes = new DeployedDrillNodes(deployment, cluster, "broker-a", settings, said.Add);

        var verdict = await new FailoverDrill(cluster.Connection, nodes, Eventually.Limit, said.Add).RunAsync(Ct);

        Assert.True(verdict.IsPassed, verdict.Conclusion);
        var steps = string.Join('\n', said);
        Assert.Matches(@"(?s)closed 1 topic \(Orders\).*polled their routes.*stopping the master.*reopened 1 topic \(Orders\)", steps);
        Assert.Equal(1, await server.Admin.Groups.GetOffsetAsync(addresses["broker-a"], "Orders", 0, "Billing", Ct));
    }

    [Fact]
    public async Task A_group_of_five_can_be_drilled_without_one_follower()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 5, BehaveLike = "5.3" }, Ct);
        await server.WaitForLeaderAsync(cancellationToken: Ct);
        await EngineDeployment.RecordAsync(server, Folder);
        await server.Brokers.First(static one => !one.IsMaster).KillAsync();
        using var deployment = new EngineDeployment(FormerFolder.Open(Folder.Path), server);
        await using var cluster = await RunningCluster.LookAsync(deployment, new() { NameServers = [server.ConnectionString] }, Ct);
        var nodes = new DeployedDrillNodes(deployment, cluster, "broker-a", new(Eventually.Limit), Ignore);

        var verdict = await new FailoverDrill(cluster.Connection, nodes, Eventually.Limit, Ignore).RunAsync(Ct);

        Assert.True(verdict.IsPassed, verdict.Conclusion);
    }

    private static void Ignore(string progress)
    {
    }
}
