using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests;

public sealed class OffsetTests : BrokerTest
{
    private static ExtFields Query(string group = "consumers", string topic = "orders", int queueId = 0) =>
        new QueryConsumerOffsetRequestHeader(group, topic, queueId).ToExtFields();

    [Fact]
    public async Task A_committed_offset_is_answered()
    {
        await Broker.CreateTopicAsync("orders");
        await Broker.CreateGroupAsync("consumers");
        var update = new UpdateConsumerOffsetRequestHeader("consumers", "orders", 3, 42).ToExtFields();
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.UpdateConsumerOffset, update)).Code);
        var response = await Broker.InvokeAsync(RequestCode.QueryConsumerOffset, Query(queueId: 3));
        Assert.Equal((0, "42"), (response.Code, response.ExtFields["offset"]));
    }

    [Fact]
    public async Task A_new_group_starts_where_its_consumers_want_when_the_first_message_is_no_longer_in_memory()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { AccessMessageInMemoryMaxRatio = 0 });
        await broker.SentAsync("orders", "x");
        Assert.Equal(ResponseCode.QueryNotFound, (await broker.InvokeAsync(RequestCode.QueryConsumerOffset, Query())).Code);

        // Nothing can be skipped in a queue without messages, and one may come before the consumer has asked for its end.
        var response = await broker.InvokeAsync(RequestCode.QueryConsumerOffset, Query(queueId: 1));
        Assert.Equal((0, "0"), (response.Code, response.ExtFields["offset"]));
    }

    [Fact]
    public async Task Who_asks_whether_a_group_has_progress_is_told_that_it_has_none()
    {
        await Broker.SentAsync("orders", "x");
        var query = Query();
        query.Add("setZeroIfNotFound", false);
        Assert.Equal(ResponseCode.QueryNotFound, (await Broker.InvokeAsync(RequestCode.QueryConsumerOffset, query)).Code);
    }

    [Theory]
    [InlineData(0, -1)]
    [InlineData(-1, 0)]
    public async Task Impossible_offsets_are_refused(int queueId, long offset)
    {
        await Broker.CreateTopicAsync("orders");
        await Broker.CreateGroupAsync("consumers");
        var update = new UpdateConsumerOffsetRequestHeader("consumers", "orders", queueId, offset).ToExtFields();
        Assert.Equal(ResponseCode.SystemError, (await Broker.InvokeAsync(RequestCode.UpdateConsumerOffset, update)).Code);
    }

    [Fact]
    public async Task Bounds_and_times_of_a_queue_are_answered()
    {
        for (var i = 0; i < 3; i++) await Broker.SentAsync("orders", $"m{i}");
        var records = await Broker.PulledAsync("orders");
        var queue = new TopicQueueRequestHeader("orders", 0).ToExtFields();
        Assert.Equal("3", (await Broker.InvokeAsync(RequestCode.GetMaxOffset, queue)).ExtFields["offset"]);
        Assert.Equal("0", (await Broker.InvokeAsync(RequestCode.GetMinOffset, queue)).ExtFields["offset"]);
        Assert.Equal(
            records[0].StoreTimestamp.ToString(),
            (await Broker.InvokeAsync(RequestCode.GetEarliestMsgStoretime, queue)).ExtFields["timestamp"]
        );
        var search = new SearchOffsetRequestHeader("orders", 0, records[0].StoreTimestamp).ToExtFields();
        var found = (await Broker.InvokeAsync(RequestCode.SearchOffsetByTimestamp, search)).ExtFields.GetInt64("offset", -1);
        Assert.Equal(0, found);
        var unknown = new TopicQueueRequestHeader("unknown", 0).ToExtFields();
        Assert.Equal("0", (await Broker.InvokeAsync(RequestCode.GetMaxOffset, unknown)).ExtFields["offset"]);
        Assert.Equal("-1", (await Broker.InvokeAsync(RequestCode.GetEarliestMsgStoretime, unknown)).ExtFields["timestamp"]);
    }

    [Fact]
    public async Task A_request_without_its_fields_is_told_which_one_is_missing()
    {
        int[] codes =
        [
            RequestCode.GetMaxOffset, RequestCode.GetMinOffset, RequestCode.GetEarliestMsgStoretime,
            RequestCode.SearchOffsetByTimestamp, RequestCode.QueryConsumerOffset, RequestCode.UpdateConsumerOffset,
            RequestCode.ViewMessageById, RequestCode.PullMessage, RequestCode.ConsumerSendMsgBack, RequestCode.GetConsumerListByGroup,
            RequestCode.UpdateAndCreateTopic, RequestCode.DeleteTopicInBroker, RequestCode.DeleteSubscriptiongroup,
            RequestCode.GetTopicConfig, RequestCode.GetSubscriptiongroupConfig, RequestCode.GetTopicStatsInfo,
            RequestCode.GetConsumeStats, RequestCode.GetConsumerConnectionList, RequestCode.GetProducerConnectionList,
        ];

        foreach (var code in codes)
        {
            var response = await Broker.InvokeAsync(code);
            Assert.Equal(ResponseCode.SystemError, response.Code);
            Assert.Matches("^header field \\w+ is missing$", response.Remark);
        }
    }

    [Fact]
    public async Task A_body_that_is_no_json_is_answered_and_the_connection_lives()
    {
        int[] codes =
        [
            RequestCode.HeartBeat, RequestCode.LockBatchMq, RequestCode.UnlockBatchMq, RequestCode.CheckClientConfig,
            RequestCode.UpdateAndCreateSubscriptiongroup, RequestCode.UpdateAndCreateSubscriptiongroupList,
            RequestCode.UpdateAndCreateTopicList,
        ];

        foreach (var code in codes)
        {
            var response = await Broker.InvokeAsync(code, null, "{\"a\":"u8.ToArray());
            Assert.Equal(ResponseCode.SystemError, response.Code);
            Assert.Contains("not JSON", response.Remark, StringComparison.Ordinal);
            await Broker.SentAsync("orders", "x");
        }
    }
}
