using RocketAspire.Broker.Clients;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.Stats;

public sealed class MessageMetricsTests
{
    [Fact]
    public async Task Messages_are_counted_by_topic_type_and_group()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        await broker.SentAsync("orders", "12345");
        await broker.SentAsync("orders", "in order", properties: TestBroker.Properties(("__SHARDINGKEY", "a")));
        await broker.SentAsync("orders", "later", properties: TestBroker.Properties(("TIMER_DELIVER_MS", "1"), ("TAGS", "x")));
        await broker.PulledAsync("orders");

        Assert.Equal((1, 1, 1), (Count("normal"), Count("fifo"), Count("delay")));
        Assert.Equal(3, metrics.Values("message_size", ("topic", "orders")).Count());
        Assert.Equal(metrics.Sum("throughput_in_total"), metrics.Sum("message_size"));
        Assert.Equal("is_system=False message_type=delay topic=orders", metrics.Labels("messages_in_total"));
        Assert.Equal(3, metrics.Sum("messages_out_total", ("topic", "orders"), ("consumer_group", "consumers")));
        Assert.Equal(metrics.Sum("throughput_in_total"), metrics.Sum("throughput_out_total"));
        Assert.Equal("consumer_group=consumers is_retry=False is_system=False topic=orders", metrics.Labels("messages_out_total"));

        long Count(string type) => metrics.Sum("messages_in_total", ("topic", "orders"), ("message_type", type));
    }

    [Fact]
    public async Task Dead_letters_are_counted_by_their_first_topic_and_not_as_new_messages()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        var sent = await broker.SentAsync("orders", "x");
        Assert.True(MessageId.TryParse(sent.MsgId, out _, out var offset));
        var header = new ConsumerSendMsgBackRequestHeader { Offset = offset, Group = "consumers", DelayLevel = -1 };
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.ConsumerSendMsgBack, header)).Code);

        Assert.Equal(1, metrics.Sum("send_to_dlq_messages_total"));
        Assert.Equal("consumer_group=consumers is_system=False topic=orders", metrics.Labels("send_to_dlq_messages_total"));
        Assert.Equal(1, metrics.Sum("messages_in_total"));
    }

    [Fact]
    public async Task Clients_are_counted_by_language_release_and_protocol()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        await broker.HeartbeatAsync(broker.Client, "c1", "consumers", new SubscriptionData { Topic = "orders", SubVersion = 1 });

        Assert.Equal(1, metrics.Read("producer_connections"));
        Assert.Equal("language=dotnet protocol_type=remoting version=v4_9_8", metrics.Labels("producer_connections"));
        Assert.Equal(1, metrics.Read("consumer_connections"));
        Assert.Equal(
            "consume_mode=push consumer_group=consumers is_system=False language=dotnet protocol_type=remoting version=v4_9_8",
            metrics.Labels("consumer_connections"));
    }

    [Theory]
    [InlineData(0, "V3_0_0")]
    [InlineData(29, "V3_0_7")]
    [InlineData(62, "V3_1_8_SNAPSHOT")]
    [InlineData(79, "V3_2_6")]
    [InlineData(103, "V3_3_9")]
    [InlineData(193, "V3_8_9")]
    [InlineData(211, "V3_9_9")]
    [InlineData(401, "V4_9_4")]
    [InlineData(479, "V5_3_3")]
    [InlineData(611, "V5_9_9")]
    [InlineData(612, "HIGHER_VERSION")]
    public void Releases_are_called_as_Apache_calls_them(int ordinal, string name) => Assert.Equal(name, VersionNames.Of(ordinal));

    [Fact]
    public async Task Topics_and_groups_that_an_admin_creates_are_timed()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        await broker.CreateTopicAsync("orders");
        var refused = new CreateTopicRequestHeader { Topic = TopicNames.Schedule, ReadQueueNums = 1, WriteQueueNums = 1, Perm = 6 };
        var response = await broker.InvokeAsync(RequestCode.UpdateAndCreateTopic, refused);
        Assert.Equal(ResponseCode.InvalidParameter, response.Code);
        var took = metrics.Values("topic_create_execution_time", ("invocation_status", "success"), ("is_system", false));
        Assert.InRange(Assert.Single(took), 0, 20_000);
        Assert.Single(metrics.Values("topic_create_execution_time", ("invocation_status", "failure"), ("is_system", true)));

        foreach (var group in new[] { "consumers", "no blanks" })
        {
            var config = new SubscriptionGroupConfig { GroupName = group };
            await broker.InvokeAsync(RequestCode.UpdateAndCreateSubscriptiongroup, null, config.Encode());
        }

        Assert.InRange(Assert.Single(metrics.Values("consumer_group_create_execution_time", ("invocation_status", "success"))), 0, 20_000);
        Assert.Single(metrics.Values("consumer_group_create_execution_time", ("invocation_status", "failure")));
        Assert.Equal("invocation_status=failure", metrics.Labels("consumer_group_create_execution_time"));
    }
}
