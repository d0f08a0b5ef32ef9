using RocketAspire.Client;

namespace RocketAspire.Testing.Long.Tests;

public sealed class ReleaseTests
{
    private static readonly RocketMQTestAccount Shop = new("shop-service", "shop-secret");

    [Theory]
    [InlineData("4.9", "V4_9_8", 1, 0)]
    [InlineData("4.9", "V4_9_8", 0, 3)]
    [InlineData("5.3", "V5_3_3", 1, 0)]
    [InlineData("5.3", "V5_3_3", 0, 3)]
    [InlineData("5.5", "V5_5_0", 0, 3)]
    public async Task It_takes_messages_with_the_accounts_of_its_release(string release, string version, int slaves, int dLedgerNodes)
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { BehaveLike = release, Accounts = [Shop], SlavesPerMaster = slaves, DLedgerNodes = dLedgerNodes }, Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(
            Clients.Producer(server) with { Credentials = new AclCredentials(Shop.AccessKey, Shop.SecretKey) }, Ct);

        await producer.SendAsync(Clients.Message("orders", "a lamp"), Ct);

        Assert.Equal("a lamp", Clients.Text(Assert.Single(await server.WaitForMessagesAsync("orders", cancellationToken: Ct))));
        Assert.Equal(version, (await server.Admin.GetBrokerRuntimeInfoAsync(server.Brokers[0].Address, Ct))["brokerVersionDesc"]);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("4.9")]
    [InlineData("5.3")]
    public async Task Each_release_has_the_defaults_of_a_published_cluster(string? release)
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = release, SlavesPerMaster = 1 }, Ct);

        var master = await server.Admin.Brokers.GetConfigAsync(server.Brokers[0].Address, Ct);
        var slave = await server.Admin.Brokers.GetConfigAsync(server.Brokers[1].Address, Ct);
        Assert.Equal(("true", "1000", "true"), (master["enablePropertyFilter"], master["slaveTimeout"], slave["slaveReadEnable"]));
    }

    [Theory]
    [InlineData("5", 1, "BehaveLike: '5' is not 4.9 or 5.3 or 5.5")]
    [InlineData("5.3", 1, "AclVersion is 1, which Apache RocketMQ 5.3.3 doesn't have")]
    [InlineData("5.5", 1, "AclVersion is 1, which Apache RocketMQ 5.5.0 doesn't have")]
    [InlineData("4.9", 2, "AclVersion is 2, which Apache RocketMQ 4.9.8 doesn't have")]
    public async Task Options_that_do_not_fit_the_release_are_refused(string release, int aclVersion, string expected)
    {
        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(
            () => RocketMQTestServer.StartAsync(new() { BehaveLike = release, Accounts = [Shop], AclVersion = aclVersion }, Ct));

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_like_4_9_has_no_proxy()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = "4.9" }, Ct);

        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() => RocketMQTestProxy.StartAsync(server, Ct));

        Assert.Contains("needs pop", refused.Message, StringComparison.Ordinal);
    }
}
