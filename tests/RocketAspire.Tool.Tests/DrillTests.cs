using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Drills;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Hosting.Topology;
using RocketAspire.Local;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Deployments;
using RocketAspire.Tool.Local;
using RocketAspire.Tool.Tests.Deployments;

namespace RocketAspire.Tool.Tests;

/// <summary><c>rocketmq drill</c>.</summary>
[Trait("Run", "Medium")]
public sealed class DrillTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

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
    [InlineData("applied", true)]
    [InlineData("failed", false)]
    public async Task The_verdict_names_the_offsets_repair_only_when_the_broker_confirms_it(string state, bool isNamed)
    {
        await using var site = await Site.StartAsync("single", new BrokerSetting(null, "offsetsRepairState", state));

        var verdict = await site.DrillAsync(Ct, afterStop: static () => { });

        Assert.Equal(isNamed, verdict.Lines.Any(static line => line.Contains("production needs it", StringComparison.Ordinal)));
        Assert.Contains(("offsetsRepair", isNamed), verdict.Values);
    }

    [Theory]
    [InlineData("dledger")]
    [InlineData("2m-2s-sync")]
    [Trait("Run", "Long")]
    public async Task As_5_5_the_stopped_group_loses_its_offset(string topology)
    {
        var run = await ToolRun.OfAsync("drill", "--topology", topology, "--behave-like", "5.5");

        Assert.Equal(1, run.ExitCode);
        Assert.Matches(@"offset +lost: broker-a-\w+ had 0 instead of \d+", run.Output);
        Assert.Matches("release +RocketMQ 5.5.0 with replicas: .*--offsets-repair true", run.Output);
        Assert.Matches(@"\n  lost +0\r?\n", run.Output);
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
    [Trait("Run", "Long")]
    public async Task On_a_published_5_5_only_the_drills_own_group_loses_its_offset_and_a_failed_start_is_repeated()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3, BehaveLike = "5.5" }, Ct);
        await EngineReplicationTests.ConsumeAsync(server);
        using var folder = new TemporaryFolder();
        await EngineDeployment.RecordAsync(server, folder);
        using var deployment = new EngineDeployment(FormerFolder.Open(folder.Path), server) { FailingStarts = 1 };
        await using var cluster = await RunningCluster.LookAsync(deployment, new() { NameServers = [server.ConnectionString] }, Ct);
        var nodes = new DeployedDrillNodes(deployment, cluster, "broker-a", new(Eventually.Limit), Ignore);

        var verdict = await new FailoverDrill(cluster.Session.Connection, nodes, Eventually.Limit, Ignore).RunAsync(Ct);

        Assert.NotNull(verdict.LostOffset);
        var leader = await server.WaitForLeaderAsync(cancellationToken: Ct);
        Assert.Equal(1, await server.Admin.Groups.GetOffsetAsync(leader.Address, "Orders", 0, "Billing", Ct));
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_master_that_comes_back_without_its_log_fails_the_drill_with_the_lost_messages()
    {
        await using var site = await Site.StartAsync("single");

        var verdict = await site.DrillAsync(Ct, afterStop: () =>
        {
            foreach (var part in (string[])["commitlog", "consumequeue"])
                Directory.Delete(Path.Combine(site.Cluster.Topology.Brokers[0].StoreDirectory, part), recursive: true);
        });

        Assert.InRange(verdict.Lost, 40, verdict.Acknowledged - 20);
        Assert.StartsWith($"failed: broker-a lost {verdict.Lost} acknowledged messages", verdict.Conclusion, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_interrupted_drill_starts_the_node_and_removes_its_topic_and_group()
    {
        await using var site = await Site.StartAsync("dledger");
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Ct);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => site.DrillAsync(interrupt.Token, afterStop: interrupt.Cancel));

        Assert.All(site.Cluster.Brokers, static node => Assert.NotNull(node.Broker));
        Assert.Empty(await site.LeftoversAsync());
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task On_a_published_cluster_topics_close_and_reopen_and_a_group_keeps_what_it_has_read_from_the_slave()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2, SlavesPerMaster = 1, BehaveLike = "5.3" }, Ct);
        await server.CreateTopicAsync("Orders", 1, Ct);
        await server.CreateGroupAsync("Billing", cancellationToken: Ct);
        var addresses = server.Brokers.ToDictionary(static one => one.Name, static one => one.Address);
        using var folder = new TemporaryFolder();
        await EngineDeployment.RecordAsync(server, folder);
        using var deployment = new EngineDeployment(FormerFolder.Open(folder.Path), server);
        deployment.Stopped = _ => deployment.CommitAtSlaveAsync(1);
        await using var cluster = await RunningCluster.LookAsync(deployment, new() { NameServers = [server.ConnectionString] }, Ct);
        await new MessageSender(cluster.Session.Connection)
            .SendAsync(addresses["broker-a"], new("Orders", "broker-a", 0), new("Orders", "one"u8.ToArray()), Ct);
        List<string> said = [];
        var settings = new RestartSettings(Eventually.Limit) { ClosesTopics = true, RoutePoll = TimeSpan.FromMilliseconds(400) };
        var nodes = new DeployedDrillNodes(deployment, cluster, "broker-a", settings, said.Add);

        var verdict = await new FailoverDrill(cluster.Session.Connection, nodes, Eventually.Limit, said.Add).RunAsync(Ct);

        Assert.True(verdict.IsPassed, verdict.Conclusion);
        var steps = string.Join('\n', said);
        Assert.Matches(@"(?s)closed 1 topic \(Orders\).*polled their routes.*stopping the master.*reopened 1 topic \(Orders\)", steps);
        Assert.Equal(1, await server.Admin.Groups.GetOffsetAsync(addresses["broker-a"], "Orders", 0, "Billing", Ct));
    }

    [Theory]
    [InlineData("dledger", "leader")]
    [InlineData("controller", "leader")]
    [InlineData("2m-2s-async", "node")]
    [InlineData("2m-2s-sync", "node")]
    public async Task A_group_that_would_lose_its_majority_or_its_last_node_keeps_its_leader(string topology, string lost)
    {
        await using var site = await Site.StartAsync(topology);
        var listed = (await new RocketMQAdmin(site.Connection).GetClusterInfoAsync(Ct)).BrokerAddrTable["broker-a"].BrokerAddrs;
        var follower = site.Cluster.Brokers.First(node => listed.Any(one => one.Key != 0 && one.Value == node.Address));
        await follower.StopAsync();

        var refusal = await Assert.ThrowsAsync<DrillException>(() => site.DrillAsync(Ct, static () => Assert.Fail("a node has stopped")));

        Assert.Contains($"no working {lost} without {follower.Name}. Repair {follower.Name}", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await site.LeftoversAsync());
    }

    [Fact]
    public async Task A_group_of_five_can_be_drilled_without_one_follower()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 5, BehaveLike = "5.3" }, Ct);
        await server.WaitForLeaderAsync(cancellationToken: Ct);
        using var folder = new TemporaryFolder();
        await EngineDeployment.RecordAsync(server, folder);
        await server.Brokers.First(static one => !one.IsMaster).KillAsync();
        using var deployment = new EngineDeployment(FormerFolder.Open(folder.Path), server);
        await using var cluster = await RunningCluster.LookAsync(deployment, new() { NameServers = [server.ConnectionString] }, Ct);
        var nodes = new DeployedDrillNodes(deployment, cluster, "broker-a", new(Eventually.Limit), Ignore);

        var verdict = await new FailoverDrill(cluster.Session.Connection, nodes, Eventually.Limit, Ignore).RunAsync(Ct);

        Assert.True(verdict.IsPassed, verdict.Conclusion);
    }

    private static void Ignore(string progress)
    {
    }

    private sealed class Site(TemporaryFolder folder, InProcessCluster cluster) : IAsyncDisposable
    {
        public InProcessCluster Cluster => cluster;

        public RocketMQConnection Connection { get; } = new(LocalPlan.ClientOf(cluster));

        public static async Task<Site> StartAsync(string topology, params BrokerSetting[] settings)
        {
            var folder = new TemporaryFolder();
            var plan = ClusterPlan.Named(topology, "cluster")! with { NameServers = 1, Settings = [.. settings] };
            var cluster = new InProcessCluster(PlacedCluster.InFreeBlock(plan, folder.Path), new());
            await cluster.StartAsync(Eventually.Limit, Ct);
            return new(folder, cluster);
        }

        public Task<DrillVerdict> DrillAsync(CancellationToken token, Action afterStop) =>
            new FailoverDrill(Connection, new WatchedNodes(new(cluster, "broker-a"), afterStop), Eventually.Limit, Ignore).RunAsync(token);

        public async Task<IEnumerable<string>> LeftoversAsync()
        {
            var admin = new RocketMQAdmin(Connection);
            var names = (await admin.GetTopicsAsync(Ct)).Concat((await admin.Groups.ListAsync(Ct)).Select(static group => group.Name));
            return names.Where(static name => name.Contains(OffsetKey.DrillPrefix, StringComparison.Ordinal));
        }

        public async ValueTask DisposeAsync()
        {
            await Connection.DisposeAsync();
            await cluster.DisposeAsync();
            folder.Dispose();
        }
    }

    private sealed class WatchedNodes(LocalDrillNodes nodes, Action afterStop) : IDrillNodes
    {
        public string Group => nodes.Group;

        public IReadOnlyDictionary<string, string> Addresses => nodes.Addresses;

        public string StopVerb => nodes.StopVerb;

        public async Task StopAsync(string node, CancellationToken token)
        {
            await nodes.StopAsync(node, token);
            afterStop();
        }

        public Task StartAsync(string node, CancellationToken token) => nodes.StartAsync(node, token);
    }
}
