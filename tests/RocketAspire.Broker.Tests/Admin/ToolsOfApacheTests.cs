using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Admin;

public sealed class ToolsOfApacheTests
{
    [Theory]
    [InlineData(null, ResponseCode.Success)]
    [InlineData("5.3", ResponseCode.Success)]
    [InlineData("4.9", ResponseCode.SystemError)]
    public async Task A_slave_accepts_deletions_and_leaves_them_to_its_master(string? release, int code)
    {
        await using var slave = await ReleaseBroker.StartAsync(release, "brokerRole=SLAVE", "brokerId=1");
        slave.Node.Tables.Topics.GetOrCreate("%RETRY%parcels", 1, PermName.ReadWrite, 0);

        var topic = await slave.DeleteTopicAsync("%RETRY%parcels");
        var group = await slave.InvokeAsync(RequestCode.DeleteSubscriptiongroup, new() { { "groupName", "parcels" } });

        Assert.Equal((code, code), (topic.Code, group.Code));
        Assert.NotNull(slave.Node.Tables.Topics.Find("%RETRY%parcels"));
    }

    [Fact]
    public async Task Our_client_reports_no_deletion_by_a_former_master()
    {
        await using var slave = await ReleaseBroker.StartAsync(null, "brokerRole=SLAVE", "brokerId=1");
        await using var stubs = new StubCluster();
        var outdated = new ClusterInfo();
        outdated.BrokerAddrTable["broker-a"] = new() { BrokerName = "broker-a", BrokerAddrs = new() { [0] = slave.Address } };
        var nameServer = await stubs.ServeAsync(
            (RequestCode.GetBrokerClusterInfo, request => request.CreateResponse(0, body: outdated.Encode(quoteKeys: true))),
            (RequestCode.DeleteTopicInNamesrv, static request => request.CreateResponse(0)));
        var admin = new RocketMQAdmin(stubs.Connect(nameServer));
        var token = TestContext.Current.CancellationToken;

        var topic = await Assert.ThrowsAsync<RocketMQPartialChangeException>(() => admin.Topics.DeleteAsync("parcels", token));
        var group = await Assert.ThrowsAsync<RocketMQPartialChangeException>(() => admin.Groups.DeleteAsync("parcels", false, token));

        Assert.All([topic, group], static failure => Assert.Contains("is not the master", failure.Message, StringComparison.Ordinal));
        Assert.All([topic, group], static failure => Assert.True(failure.IsTransient));
    }

    [Fact]
    public async Task The_progress_of_a_group_tells_how_far_it_has_pulled()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders", queues: 1);
        for (var i = 0; i < 3; i++) await broker.SentAsync("orders", "x");
        await broker.CommittedAsync("consumers", "orders", 0, 1);
        Assert.Equal((1, 1), await ProgressAsync(broker));

        await broker.PulledAsync("orders");
        await broker.CommittedAsync("consumers", "orders", 0, 2);
        Assert.Equal((2, 3), await ProgressAsync(broker));

        var reset = new ExtFields
        {
            { "topic", "orders" }, { "group", "consumers" }, { "timestamp", 0 }, { "isForce", true }, { "queueId", 0 }, { "offset", 0 },
        };
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, reset)).Code);
        Assert.Equal((0, 0), await ProgressAsync(broker));
    }

    private static async Task<(long Consumed, long Pulled)> ProgressAsync(TestBroker broker)
    {
        var header = new GetConsumeStatsRequestHeader("consumers", "orders");
        var response = await broker.InvokeAsync(RequestCode.GetConsumeStats, header);
        var queues = FastJson.Parse(response.Body.Span)["offsetTable"].Properties;
        Assert.True(queues.MoveNext());
        return (queues.Current.Value["consumerOffset"].AsInt64(), queues.Current.Value["pullOffset"].AsInt64(-1));
    }
}
