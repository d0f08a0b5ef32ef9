using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using static RocketAspire.Broker.Tests.TestBroker;

namespace RocketAspire.Broker.Long.Tests;

public sealed class ReleaseSendTests
{
    [Theory]
    [InlineData(null, "a b", null)]
    [InlineData("4.9", "outer outer", null)]
    [InlineData("5.3", "outer outer", "outer")]
    public async Task The_properties_of_a_batch_replace_those_of_its_messages(string? release, string ids, string? transactionId)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        var response = await broker.SendBatchAsync(
            "orders", Properties(("UNIQ_KEY", "outer")), Properties(("UNIQ_KEY", "a"), ("own", "1")), Properties(("UNIQ_KEY", "b")));

        var stored = await broker.PulledAsync("orders");
        Assert.Equal(ids, string.Join(' ', stored.Select(static record => record.Property("UNIQ_KEY"))));
        Assert.Equal("1", stored[0].Property("own"));
        Assert.Equal(transactionId, response.ExtFields["transactionId"]);
    }

    [Theory]
    [InlineData(null, "CLUSTER MSG_REGION TRACE_ON UNIQ_KEY")]
    [InlineData("4.9", "CLUSTER POP_CK")]
    [InlineData("5.3", "CLUSTER MSG_REGION TRACE_ON UNIQ_KEY WAIT")]
    public async Task Each_release_adds_and_removes_its_own_properties(string? release, string names)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        await broker.SentAsync("orders", "m", properties: Properties(("WAIT", "true"), ("POP_CK", "receipt")));

        var stored = Assert.Single(await broker.PulledAsync("orders"));
        Assert.Equal(names, string.Join(' ', MessageProperties.Parse(stored.Properties.Span).Keys.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData(null, TopicNames.Timer)]
    [InlineData("4.9", "orders")]
    [InlineData("5.3", TopicNames.Timer)]
    public async Task A_timed_message_waits_except_on_4_9(string? release, string storedIn)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        await broker.SentAsync("orders", "m", properties: Properties(("TIMER_DELAY_SEC", "3600")));

        Assert.Equal(1, broker.Store.QueueBounds(storedIn, 0).Max);
    }

    [Theory]
    [InlineData(null, ResponseCode.InvalidParameter)]
    [InlineData("4.9", ResponseCode.SystemError)]
    [InlineData("5.3", ResponseCode.InvalidParameter)]
    public async Task An_invalid_topic_or_queue_is_refused_with_the_code_of_the_release(string? release, int code)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        Assert.Equal(code, (await broker.SendAsync("no good", "m")).Code);
        Assert.Equal(code, (await broker.SendAsync("orders", "m", queueId: 99)).Code);
    }

    [Theory]
    [InlineData(null, ResponseCode.MessageIllegal, ResponseCode.Success)]
    [InlineData("4.9", ResponseCode.Success, ResponseCode.MessageIllegal)]
    [InlineData("5.3", ResponseCode.Success, ResponseCode.MessageIllegal)]
    public async Task A_release_checks_the_delay_of_the_batch_and_ignores_that_of_its_messages(string? release, int inner, int outer)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        Assert.Equal(inner, (await broker.SendBatchAsync("orders", null, Properties(("DELAY", "18")))).Code);
        Assert.Equal(outer, (await broker.SendBatchAsync("orders", Properties(("DELAY", "18")), "")).Code);

        Assert.Equal(1, broker.Store.QueueBounds("orders", 0).Max);
    }

    [Fact]
    public async Task On_5_3_the_delivery_time_of_a_batch_holds_for_each_message()
    {
        await using var broker = await ReleaseBroker.StartAsync("5.3");

        await broker.SendBatchAsync("orders", Properties(("TIMER_DELAY_SEC", "1")), "", "");
        await broker.AdvanceAsync(ms: 1000);

        Assert.Equal(["orders", "orders"], (await broker.PulledAsync("orders")).Select(static record => record.Property("REAL_TOPIC")));
    }

    [Theory]
    [InlineData(null, ResponseCode.Success, ResponseCode.Success, ResponseCode.MessageIllegal, ResponseCode.MessageIllegal)]
    [InlineData("4.9", ResponseCode.MessageIllegal, ResponseCode.Success, ResponseCode.SystemError, ResponseCode.Success)]
    [InlineData("5.3", ResponseCode.SystemError, ResponseCode.SystemError, ResponseCode.SystemError, ResponseCode.MessageIllegal)]
    public async Task Each_release_has_its_own_limits(string? release, int largeBatch, int emptyBody, int wrongDelay, int batchOfRetries)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);
        var half = new BatchMessage(0, new byte[2_200_000], default);
        var large = BatchMessageCodec.Encode([half, half]);

        Assert.Equal(largeBatch, (await broker.SendAsync(Header("orders") with { Batch = true }, large)).Code);
        Assert.Equal(emptyBody, (await broker.SendAsync("orders", "")).Code);
        Assert.Equal(wrongDelay, (await broker.SendAsync("orders", "m", properties: Properties(("DELAY", "soon")))).Code);
        Assert.Equal(batchOfRetries, (await broker.SendBatchAsync("%RETRY%workers", null, "")).Code);
    }

    [Theory]
    [InlineData(null, 3)]
    [InlineData("4.9", 0)]
    [InlineData("5.3", 0)]
    public async Task A_priority_chooses_no_queue_in_a_release(string? release, int queueId)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        var sent = await broker.SentAsync("orders", "m", properties: Properties((MessageProperties.Priority, "3")));

        Assert.Equal(queueId, sent.QueueId);
    }

    [Theory]
    [InlineData(null, "3600")]
    [InlineData("4.9", "3600")]
    [InlineData("5.3", null)]
    public async Task On_5_3_a_delay_level_removes_the_delivery_time(string? release, string? left)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        await broker.SentAsync("orders", "m", properties: Properties(("DELAY", "1"), ("TIMER_DELAY_SEC", "3600")));
        await broker.AdvanceAsync(ms: 1000);

        Assert.Equal(left, Assert.Single(await broker.PulledAsync("orders")).Property("TIMER_DELAY_SEC"));
    }

    [Theory]
    [InlineData(null, 2, "%RETRY%workers", "1")]
    [InlineData(null, 3, "%DLQ%workers", null)]
    [InlineData("4.9", 2, "%DLQ%workers", "1")]
    [InlineData("5.3", 2, "%RETRY%workers", "1")]
    [InlineData("5.3", 3, "%DLQ%workers", "-1")]
    public async Task A_retry_becomes_a_dead_letter_one_attempt_earlier_on_4_9(string? release, int retries, string topic, string? delay)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);
        var header = Header("%RETRY%workers", 0, Properties(("DELAY", "1"))) with { ReconsumeTimes = retries, MaxReconsumeTimes = 2 };

        await broker.SendAsync(header, [1]);
        await broker.AdvanceAsync(ms: 1000);

        Assert.Equal(delay, Assert.Single(await broker.PulledAsync(topic)).Property("DELAY"));
    }

    [Theory]
    [InlineData(null, ResponseCode.Success)]
    [InlineData("4.9", ResponseCode.Success)]
    [InlineData("5.3", ResponseCode.SystemError)]
    public async Task On_5_3_a_send_back_to_the_dead_letters_needs_its_origin_topic(string? release, int code)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);
        await broker.SentAsync("orders", "m");
        var offset = Assert.Single(await broker.PulledAsync("orders")).PhysicalOffset;
        var back = new ConsumerSendMsgBackRequestHeader { Group = "workers", Offset = offset, DelayLevel = -1 };

        Assert.Equal(code, (await broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, back)).Code);
        back = back with { OriginTopic = "orders" };
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, back)).Code);
    }
}
