using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests;

public sealed class SendBackTests : BrokerTest
{
    internal static Task SentBackAsync(TestBroker broker, MessageRecord record, int delayLevel, string group = "consumers") =>
        broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(record, delayLevel, group: group)).SucceedsAsync();

    private static ExtFields Back(MessageRecord record, int delayLevel = 0, int? maximum = null, string group = "consumers") =>
        new ConsumerSendMsgBackRequestHeader
        {
            Offset = record.PhysicalOffset,
            Group = group,
            DelayLevel = delayLevel,
            MaxReconsumeTimes = maximum,
        }.ToExtFields();

    [Fact]
    public async Task A_group_with_a_long_name_has_dead_letters_and_one_with_too_long_a_name_holds_up_no_delay()
    {
        await Broker.SentAsync("orders", "poison");
        var record = Assert.Single(await Broker.PulledAsync("orders"));
        var group = new string('g', 200);

        var refused = await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(record, 1, group: new('g', 255)));
        await SentBackAsync(Broker, record, 1, group);
        await SentBackAsync(Broker, record, -1, group);
        await Broker.AdvanceAsync(ms: 1000);

        Assert.Equal(ResponseCode.SystemError, refused.Code);
        Assert.Single(await Broker.PulledAsync(TopicNames.Retry(group)));
        Assert.Single(await Broker.PulledAsync(TopicNames.Dlq(group)));
    }

    [Fact]
    public async Task A_message_sent_back_comes_again_in_the_retry_topic_with_its_origin()
    {
        var sent = await Broker.SentAsync("orders", "again", properties: TestBroker.Properties(("TAGS", "a")));
        var original = Assert.Single(await Broker.PulledAsync("orders"));
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(original))).Code);

        await Broker.AdvanceAsync(ms: 10_000);
        var retried = Assert.Single(await Broker.PulledAsync("%RETRY%consumers"));
        var properties = MessageProperties.Parse(retried.Properties.Span);
        Assert.Equal(("again", 1), (TestBroker.Text(retried), retried.ReconsumeTimes));
        Assert.Equal(("orders", sent.MsgId, "a"), (properties["RETRY_TOPIC"], properties["ORIGIN_MESSAGE_ID"], properties["TAGS"]));
        Assert.Equal(("3", "false"), (properties["DELAY"], properties["WAIT"]));

        // Its second failure keeps the first origin and waits one level longer.
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(retried))).Code);
        await Broker.AdvanceAsync(ms: 30_000);
        var twice = (await Broker.PulledAsync("%RETRY%consumers"))[1];
        Assert.Equal(2, twice.ReconsumeTimes);
        Assert.Equal("orders", twice.Property("RETRY_TOPIC"));
        Assert.Equal(sent.MsgId, twice.Property("ORIGIN_MESSAGE_ID"));
    }

    [Fact]
    public async Task The_first_retry_waits_at_level_3_and_the_next_one_level_longer()
    {
        await Broker.SentAsync("orders", "x");
        var original = Assert.Single(await Broker.PulledAsync("orders"));
        await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(original));
        var waiting = Assert.Single(await Broker.PulledAsync("SCHEDULE_TOPIC_XXXX", queueId: 2));
        Assert.Equal("%RETRY%consumers", waiting.Property("REAL_TOPIC"));
        Assert.Equal("3", waiting.Property("DELAY"));
    }

    [Fact]
    public async Task After_its_last_try_a_message_goes_to_the_dead_letters()
    {
        await Broker.SentAsync("orders", "hopeless");
        var record = Assert.Single(await Broker.PulledAsync("orders"));
        await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(record, maximum: 1));
        await Broker.AdvanceAsync(ms: 10_000);
        record = Assert.Single(await Broker.PulledAsync("%RETRY%consumers"));
        await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(record, maximum: 1));
        var dead = Assert.Single(await Broker.PulledAsync("%DLQ%consumers"));
        Assert.Equal(("hopeless", 2), (TestBroker.Text(dead), dead.ReconsumeTimes));
        Assert.Equal("orders", dead.Property("RETRY_TOPIC"));
        Assert.Equal("0", dead.Property("DELAY"));
    }

    [Fact]
    public async Task A_negative_level_goes_straight_to_the_dead_letters()
    {
        await Broker.SentAsync("orders", "no");
        var record = Assert.Single(await Broker.PulledAsync("orders"));
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(record, delayLevel: -1))).Code);
        Assert.Equal("no", TestBroker.Text(Assert.Single(await Broker.PulledAsync("%DLQ%consumers"))));
    }

    [Fact]
    public async Task A_group_without_retry_queues_drops_what_is_sent_back()
    {
        await Broker.PutGroupAsync(new() { GroupName = "consumers", RetryQueueNums = 0 });
        await Broker.SentAsync("orders", "x");
        var record = Assert.Single(await Broker.PulledAsync("orders"));
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(record))).Code);
        Assert.Null(Broker.Node.Tables.Topics.Find("%RETRY%consumers"));
    }

    [Fact]
    public async Task What_is_not_there_can_not_be_sent_back()
    {
        await using var broker = await TestBroker.StartAsync(o => o with { AutoCreateSubscriptionGroup = false });
        await broker.SentAsync("orders", "x");
        var record = Assert.Single(broker.Store.ReadAll("orders"));
        Assert.Equal(
            ResponseCode.SubscriptionGroupNotExist,
            (await broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, Back(record))).Code
        );

        await broker.PutGroupAsync(new() { GroupName = "consumers" });
        var nowhere = new ConsumerSendMsgBackRequestHeader { Offset = 1_000_000, Group = "consumers" }.ToExtFields();
        var response = await broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, nowhere);
        Assert.Equal((ResponseCode.SystemError, "look message by offset failed, 1000000"), response.Outcome());
    }
}
