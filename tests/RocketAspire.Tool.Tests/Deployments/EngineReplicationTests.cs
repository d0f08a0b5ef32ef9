using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary><c>doctor</c>, <c>verify</c> and <c>restart</c> on replicas of the engine, which as 5.5 copy no offsets.</summary>
public sealed class EngineReplicationTests : TemporaryFolderCase
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 3)]
    public async Task The_doctor_passes_replicas_that_copy(int slaves, int peers)
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = slaves, DLedgerNodes = peers }, Ct);
        await ConsumeAsync(server);

        var run = await ToolRun.OfAsync(server, "doctor");

        Assert.Contains("ok    replication  nothing of a leader's log, offsets, topics", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("warn  release", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_doctor_guesses_no_settings_of_a_node_that_has_missed_only_its_first_request()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3 }, Ct);
        await server.WaitForLeaderAsync(cancellationToken: Ct);
        server.Brokers.First(static one => !one.IsMaster).Requests.Refuse(ResponseCode.SystemBusy, 1, RequestCode.GetBrokerConfig);

        var run = await ToolRun.OfAsync(server, "doctor");

        Assert.Contains("ok    name servers 3 brokers", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task As_5_5_the_test_message_of_verify_doesn_t_stop_the_copying_of_offsets()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1, BehaveLike = "5.5" }, Ct);
        await server.CreateTopicAsync("Orders", 1, Ct);
        await server.CreateGroupAsync("Billing", cancellationToken: Ct);
        await EngineDeployment.RecordAsync(server, Folder);

        var run = await ToolRun.OfAsync("verify", Folder.Path);

        Assert.Contains("has stored and delivered one", run.Output, StringComparison.Ordinal);
        var (master, slave) = (server.Brokers.Single(static one => one.IsMaster), server.Brokers.Single(static one => !one.IsMaster));
        await server.Admin.Groups.SetOffsetAsync(master.Address, "Orders", 0, "Billing", 0, Ct);
        await using var connection = new RocketMQConnection(new() { NameServers = [server.ConnectionString] });
        await Eventually.TrueAsync("the slave's offset", async () =>
            (await new BrokerQueries(connection, Ct).OffsetsAsync(slave.Address)).ContainsKey(new("Billing", "Orders", 0)));
    }

    [Fact]
    public async Task Verify_names_a_declared_account_that_is_missing()
    {
        await using var server = await GuardedServer.StartAsync(
            new() { AclVersion = 2, Accounts = [new("shop-api", "shopwords")] });
        await EngineDeployment.RecordAsync(server, Folder, hasUsers: true);
        await File.WriteAllTextAsync(Folder[Publication.TopicsName], "accounts: [{name: billing}]", Ct);

        var run = await ToolRun.OfAsync("verify", Folder.Path, "--access-key", "root-account", "--secret-key", "root-secret");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("missing or different: account billing", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restart_stops_no_follower_of_an_idle_group_while_the_other_one_has_a_full_disk()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3, BehaveLike = "5.3" }, Ct);
        await server.WaitForLeaderAsync(cancellationToken: Ct);
        await EngineDeployment.RecordAsync(server, Folder);
        var followers = server.Brokers.Where(static one => !one.IsMaster).ToList();
        followers[0].Disk.IsFull = true;
        using var deployment = new EngineDeployment(FormerFolder.Open(Folder.Path), server);
        var options = new RocketMQClientOptions { NameServers = [server.ConnectionString], RequestTimeout = Eventually.Limit };
        var restart = new RollingRestart(deployment, options, new(TimeSpan.Zero), static _ => { }) { Named = { followers[1].Name } };

        var stop = await Assert.ThrowsAsync<ToolException>(() => restart.RunAsync(Ct));

        Assert.Contains($"{followers[0].Name} stores nothing: the broker's disk is full", stop.Message, StringComparison.Ordinal);
        Assert.Empty(deployment.Order);
    }

    [Fact]
    public async Task A_follower_that_cannot_save_a_new_term_reports_its_full_disk_until_it_has_room()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3 }, Ct);
        var leader = await server.WaitForLeaderAsync(cancellationToken: Ct);
        var follower = server.Brokers.First(one => one != leader);
        await using var connection = new RocketMQConnection(new RocketMQClientOptions { NameServers = [server.ConnectionString] });

        follower.Disk.IsFull = true;
        await leader.KillAsync();
        await leader.StartAsync(Ct);

        await Eventually.TrueAsync("the follower reports a problem", async () => await ProblemAsync() is not null);
        Assert.StartsWith("the broker's disk is full", await ProblemAsync(), StringComparison.Ordinal);
        follower.Disk.Heal();
        await Eventually.TrueAsync("the problem has ended", async () => await ProblemAsync() is null);

        async Task<string?> ProblemAsync() =>
            (await new BrokerQueries(connection, Ct).RuntimeAsync(follower.Address)).GetValueOrDefault(BrokerTroubles.Store);
    }

    /// <summary>Gives the group Billing the offset 1 in Orders, after a pull.</summary>
    internal static async Task ConsumeAsync(RocketMQTestServer server)
    {
        await server.CreateTopicAsync("Orders", 1, Ct);
        await server.CreateGroupAsync("Billing", cancellationToken: Ct);
        await server.SendAsync(new("Orders", "one"u8.ToArray()), Ct);
        var leader = await server.WaitForLeaderAsync(cancellationToken: Ct);
        await using var connection = new RocketMQConnection(new() { NameServers = [server.ConnectionString] });
        await new MessagePuller(connection, "Billing")
            .PullAsync(leader.Address, new("Orders", "broker-a", 0), 0, 1, Eventually.Limit, cancellationToken: Ct);
        await server.Admin.Groups.SetOffsetAsync(leader.Address, "Orders", 0, "Billing", 1, Ct);
    }
}
