using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>What the matrix doesn't reach: name servers that are silent or disagree, and answers that hide a missing effect.</summary>
public sealed class BrokerViewTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_brokers_decide_between_the_masters_of_two_name_servers(bool isFormerAlive)
    {
        await using var stubs = new StubCluster();
        var former = isFormerAlive ? await BrokerAsync("SLAVE") : StubCluster.UnusedAddress();
        var elected = await BrokerAsync("SYNC_MASTER");
        var admin = new RocketMQAdmin(stubs.Connect(await ListingAsync(stubs, former, elected), await ListingAsync(stubs, elected)));

        Assert.Equal([(0, elected), (-1L, former)], (await admin.Brokers.ListAsync(Ct)).Select(static one => (one.BrokerId, one.Address)));
        Assert.Equal([elected], (await admin.GetClusterInfoAsync(Ct)).BrokerAddrTable["broker-a"].BrokerAddrs.Values);

        Task<string> BrokerAsync(string role) => stubs.ServeAsync((RequestCode.GetBrokerConfig,
            request => request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes("brokerRole=" + role))));
    }

    [Fact]
    public async Task A_follower_of_the_engine_is_no_master_although_a_name_server_says_so()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3 }, Ct);
        await using var stubs = new StubCluster();
        var leader = await server.WaitForLeaderAsync(cancellationToken: Ct);
        var follower = server.Brokers.First(one => one.Name != leader.Name).Address;
        var admin = new RocketMQAdmin(stubs.Connect(await ListingAsync(stubs, follower), server.ConnectionString));

        Assert.NotEqual(follower, Assert.Single(await admin.Brokers.ListAsync(Ct), static one => one.IsMaster).Address);
    }

    [Fact]
    public async Task A_silent_name_server_costs_one_timeout_and_counts_again_when_it_answers()
    {
        await using var stubs = new StubCluster();
        await using var relay = new NetworkRelay(await ListingAsync(stubs, "127.0.0.1:1", "127.0.0.1:2"));
        var (logs, time) = (new CollectedLogs(), new ManualTimeProvider());
        await using var connection = new RocketMQConnection(
            new() { NameServers = [relay.NameServers, await ListingAsync(stubs, "127.0.0.1:1")], Time = time }, logs);
        relay.Freeze();
        Assert.Single(await ListWhileTimePassesAsync());

        // The clock stands still, so no further timeout could end.
        for (var i = 0; i < 10; i++)
            Assert.Single(await new RocketMQAdmin(connection).Brokers.ListAsync(Ct).WaitAsync(Eventually.Limit, Ct));

        Assert.Contains(relay.NameServers, Assert.Single(logs.Warnings), StringComparison.Ordinal);
        relay.Restore();
        await Eventually.TrueAsync("its brokers", async () => await ListWhileTimePassesAsync() is [_, _]);

        async Task<IReadOnlyList<BrokerEndpoint>> ListWhileTimePassesAsync()
        {
            var listing = new RocketMQAdmin(connection).Brokers.ListAsync(Ct);
            await Eventually.TrueAsync("the list", () =>
            {
                time.Advance(connection.Options.RequestTimeout / 100);
                return listing.IsCompleted;
            }, Eventually.LongestHold);
            return await listing;
        }
    }

    [Fact]
    public async Task Without_a_master_a_change_says_what_it_reached_and_a_read_warns()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2, SlavesPerMaster = 1 }, Ct);
        var logs = new CollectedLogs();
        await using var connection = new RocketMQConnection(
            new() { NameServers = [server.ConnectionString], RequestTimeout = Eventually.Limit }, logs);
        var admin = new RocketMQAdmin(connection);
        await admin.Topics.CreateOrUpdateAsync(new() { TopicName = "OnlyA" }, ["broker-a"], Ct);
        await admin.Groups.DeleteAsync("absent", withOffsets: true, Ct);
        await server.Brokers.Single(static one => one.Name == "broker-b").StopAsync();
        await Eventually.TrueAsync("the master's end", async () => (await server.Admin.Brokers.ListAsync(Ct)).Count == 3);

        var failure = await Assert.ThrowsAsync<RocketMQPartialChangeException>(() =>
            admin.Groups.CreateOrUpdateAsync(new() { GroupName = "absent" }, null, Ct));
        Assert.Equal((server.Broker.Address, "broker-b"), (Assert.Single(failure.Done), Assert.Single(failure.Failed).Address));
        await admin.Topics.DeleteAsync("OnlyA", Ct);
        await server.CreateTopicAsync("Degraded", cancellationToken: Ct);
        Assert.Contains(await admin.Topics.ListAsync(Ct), static topic => topic.Name == "Degraded");
        Assert.Contains("broker-b has no master", Assert.Single(logs.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_offset_replaces_a_reset_that_no_client_has_fetched()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = "5.3" }, Ct);
        await server.CreateTopicAsync("Orders", 1, Ct);
        await ToolRun.DoneAsync(server, "group", "create", "parcels");
        await ToolRun.DoneAsync(server, "message", "send", "Orders", "x", "--count", "6");
        await server.WaitForMessagesAsync("Orders", 6, cancellationToken: Ct);
        await server.Admin.Groups.ResetOffsetsAsync("Orders", "parcels", null, cancellationToken: Ct);

        await server.Admin.Groups.SetOffsetAsync(server.Broker.Address, "Orders", 0, "parcels", 1, Ct);

        Assert.Equal(5, (await server.Admin.Groups.GetProgressAsync("parcels", "Orders", Ct)).Backlog);
    }

    [Fact]
    public async Task Stopping_writes_needs_a_group_that_each_name_server_knows()
    {
        await using var whole = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await using var half = await RocketMQTestServer.StartAsync(new(), Ct);
        await using var connection = RocketMQConnection.Create($"{half.ConnectionString};{whole.ConnectionString}");
        var brokers = new RocketMQAdmin(connection).Brokers;

        await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => brokers.SetWritableAsync("misspelt", false, Ct));
        var failure = await Assert.ThrowsAsync<RocketMQPartialChangeException>(() => brokers.SetWritableAsync("broker-b", false, Ct));

        Assert.Equal([whole.ConnectionString], failure.Done);
        // A repeated change is no failure.
        await whole.Admin.Brokers.SetWritableAsync("broker-b", false, Ct);
    }

    /// <summary>Starts a name server that lists these nodes of broker-a, the first one as the master.</summary>
    private static Task<string> ListingAsync(StubCluster stubs, params string[] nodes)
    {
        var addresses = nodes.Index().ToDictionary(static one => (long)one.Index, static one => one.Item);
        var info = new ClusterInfo { BrokerAddrTable = { ["broker-a"] = new() { BrokerName = "broker-a", BrokerAddrs = new(addresses) } } };
        return stubs.ServeAsync((RequestCode.GetBrokerClusterInfo,
            request => request.CreateResponse(ResponseCode.Success, body: info.Encode(quoteKeys: true))));
    }
}
