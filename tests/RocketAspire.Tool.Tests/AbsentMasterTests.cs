using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Which changes of the admin client succeed while only slaves answer.</summary>
public sealed class AbsentMasterTests : IAsyncDisposable
{
    private static readonly TopicConfig Orders = new() { TopicName = "Orders", Attributes = new() { ["message.type"] = "FIFO" } };
    private static readonly SubscriptionGroupConfig Billing = new() { GroupName = "billing" };

    private readonly StubCluster _stubs = new();
    private readonly CollectedLogs _logs = new();
    private readonly HashSet<string?> _routed = [TopicNames.SelfTest, "Orders", "%RETRY%uncopied"];

    public ValueTask DisposeAsync() => _stubs.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_change_whose_result_the_slave_has_only_warns(bool isMasterListed)
    {
        await using var connection = await ConnectAsync(isMasterListed, await SlaveAsync(Orders));
        var admin = new RocketMQAdmin(connection);

        await admin.Topics.CreateOrUpdateAsync(Orders with { Attributes = null }, null, Ct);
        await admin.Topics.CreateOrUpdateAsync(Orders with { Attributes = new() { ["+message.type"] = "FIFO" } }, ["broker-a"], Ct);
        await admin.Groups.CreateOrUpdateAsync(Billing, null, Ct);
        await admin.Groups.CloneOffsetsAsync("absent", "copy", "Orders", Ct);
        await admin.Groups.DeleteAsync("absent", withOffsets: true, Ct);

        Assert.Contains(_logs.Warnings, static line => line.Contains("skipped the master of broker-a", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, typeof(RocketMQPartialChangeException))]
    [InlineData(false, typeof(RocketMQBrokerNotFoundException))]
    public async Task Any_other_change_fails(bool isMasterListed, Type failure)
    {
        await using var connection = await ConnectAsync(isMasterListed, await SlaveAsync(Orders));
        var admin = new RocketMQAdmin(connection);
        Func<Task>[] changes =
        [
            () => admin.Topics.CreateOrUpdateAsync(Orders with { TopicName = "New" }, null, Ct),
            () => admin.Topics.CreateOrUpdateAsync(Orders with { ReadQueueNums = 32 }, ["broker-a"], Ct),
            () => admin.Topics.CreateOrUpdateAsync(Orders with { Attributes = new() { ["message.type"] = "DELAY" } }, null, Ct),
            () => admin.Topics.DeleteAsync("Orders", Ct),
            () => admin.Groups.CreateOrUpdateAsync(Billing with { ConsumeMessageOrderly = true }, null, Ct),
            () => admin.Groups.CloneOffsetsAsync("billing", "new", null, Ct),
            () => admin.Groups.CloneOffsetsAsync("billing", "copy", "Orders", Ct),
            () => admin.Groups.CloneOffsetsAsync("billing", "new", "OffsetsNotCopied", Ct),
            () => admin.Groups.DeleteAsync("billing", withOffsets: false, Ct),
            () => admin.Groups.DeleteAsync("copy", withOffsets: true, Ct),
            () => admin.Topics.DeleteAsync("%RETRY%uncopied", Ct),
            () => admin.Groups.CloneOffsetsAsync("uncopied", "new", null, Ct),
            () => admin.Groups.DeleteAsync("uncopied", withOffsets: false, Ct),
        ];

        await Task.WhenAll(changes.Select(change => Assert.ThrowsAsync(failure, change)));
    }

    [Fact]
    public async Task Slaves_that_disagree_or_are_down_prove_nothing()
    {
        await using var divided = await ConnectAsync(false, await SlaveAsync(Orders), await SlaveAsync(Orders with { Perm = 4 }));
        await using var down = await ConnectAsync(false, StubCluster.UnusedAddress());

        foreach (var admin in (RocketMQAdmin[])[new(divided), new(down)])
            await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => admin.Topics.CreateOrUpdateAsync(Orders, null, Ct));
    }

    [Fact]
    public async Task A_route_shows_that_the_slave_missed_a_resize_or_a_deletion()
    {
        var old = Orders with { WriteQueueNums = 2 };
        await using var connection = await ConnectAsync(false, await SlaveAsync(old));
        var admin = new RocketMQAdmin(connection);

        await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => admin.Topics.CreateOrUpdateAsync(old, null, Ct));
        _routed.Remove("Orders");
        await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => admin.Topics.CreateOrUpdateAsync(old, null, Ct));
    }

    [Fact]
    public async Task Name_servers_that_never_saw_the_master_allow_a_declaration_and_no_deletion()
    {
        _routed.Clear();
        await using var connection = await ConnectAsync(false, await SlaveAsync(Orders));
        var admin = new RocketMQAdmin(connection);

        await admin.Topics.CreateOrUpdateAsync(Orders, null, Ct);

        await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => admin.Topics.DeleteAsync("Uncopied", Ct));
        await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => admin.Groups.DeleteAsync("uncopied", false, Ct));
        await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => admin.Groups.CloneOffsetsAsync("uncopied", "new", null, Ct));
    }

    private Task<string> SlaveAsync(TopicConfig topic)
    {
        byte[] topics = [.. """{"topicConfigTable":{"Orders":"""u8, .. topic.Encode(), .. "}}"u8];
        byte[] groups = [.. """{"subscriptionGroupTable":{"billing":{}}}"""u8];
        byte[] offsets = [.. """{"offsetTable":{"Orders@billing":{0:7},"Orders@copy":{0:7}}}"""u8];
        return _stubs.ServeAsync(
            (RequestCode.GetAllTopicConfig, request => request.CreateResponse(ResponseCode.Success, body: topics)),
            (RequestCode.GetAllSubscriptiongroupConfig, request => request.CreateResponse(ResponseCode.Success, body: groups)),
            (RequestCode.GetAllConsumerOffset, request => request.CreateResponse(ResponseCode.Success, body: offsets)));
    }

    private async Task<RocketMQConnection> ConnectAsync(bool isMasterListed, params string[] slaves)
    {
        var nodes = slaves.Index().ToDictionary(static one => one.Index + 1L, static one => one.Item);
        if (isMasterListed) nodes[0] = StubCluster.UnusedAddress();
        var info = new ClusterInfo { BrokerAddrTable = { ["broker-a"] = new() { BrokerName = "broker-a", BrokerAddrs = new(nodes) } } };
        QueueData queues = new() { BrokerName = "broker-a", ReadQueueNums = Orders.ReadQueueNums, WriteQueueNums = Orders.WriteQueueNums };
        var route = new TopicRouteData { BrokerDatas = [.. info.BrokerAddrTable.Values], QueueDatas = [queues] };
        var nameServer = await _stubs.ServeAsync(
            (RequestCode.GetBrokerClusterInfo, request => request.CreateResponse(ResponseCode.Success, body: info.Encode(quoteKeys: true))),
            (RequestCode.GetRouteinfoByTopic, request => _routed.Contains(request.ExtFields["topic"])
                ? request.CreateResponse(ResponseCode.Success, body: route.Encode(quoteKeys: true))
                : request.CreateResponse(ResponseCode.TopicNotExist)),
            (RequestCode.DeleteTopicInNamesrv, static request => request.CreateResponse(ResponseCode.Success)));
        return new(new() { NameServers = [nameServer], RequestTimeout = Eventually.Limit }, _logs);
    }
}
