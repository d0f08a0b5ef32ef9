using System.Text;
using RocketAspire.Broker.Tests.Lite;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Broker.Tests.Transactions;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

/// <summary>The broker adds properties to stored messages, and a record holds at most 32,767 bytes of them.</summary>
public sealed class LargePropertiesTests
{
    [Fact]
    public async Task A_popped_message_with_the_largest_properties_comes_again_whole_with_its_batch()
    {
        await using var broker = await PopTests.StartAsync();
        var length = await SendLargestAsync(broker, "orders");
        await broker.SentAsync("orders", "small");
        await broker.PoppedAsync(PopClient.PopHeader("orders", invisibleMs: PopClient.Brief), 2);
        await broker.PassInvisibleTimeAsync();

        var again = await broker.PoppedAsync(PopClient.PopHeader("orders"));

        Assert.Equal(["large", "small"], again.Select(static message => message.Text));
        Assert.Equal((length, 1), (again[0].Record.Property("trace")?.Length, again[0].Record.ReconsumeTimes));
        Assert.All(again, static message => Assert.Equal(1, message.Receipt.Retry));
    }

    [Theory]
    [InlineData(1, "%RETRY%consumers")]
    [InlineData(-1, "%DLQ%consumers")]
    public async Task The_largest_accepted_message_is_sent_back_whole(int delayLevel, string to)
    {
        await using var broker = await TestBroker.StartAsync();
        var topic = new string('t', 90);
        var length = await SendLargestAsync(broker, topic);

        await SendBackTests.SentBackAsync(broker, (await broker.ArrivedAsync(topic, 1))[0], delayLevel);
        await broker.AdvanceAsync(ms: 1000);

        var record = Assert.Single(await broker.ArrivedAsync(to, 1));
        Assert.Equal((length, "DefaultCluster"), (record.Property("trace")?.Length, record.Property(MessageProperties.Cluster)));
    }

    [Theory]
    [InlineData(1, "%RETRY%consumers")]
    [InlineData(-1, "%DLQ%consumers")]
    public async Task A_stored_message_without_room_is_sent_back_without_its_largest_property(int delayLevel, string to)
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        Store(broker, "orders", ("colour", "red"));

        await SendBackTests.SentBackAsync(broker, (await broker.ArrivedAsync("orders", 1))[0], delayLevel);
        await broker.AdvanceAsync(ms: 1000);

        var record = Assert.Single(await broker.ArrivedAsync(to, 1));
        Assert.Equal(("orders", "red", null), (record.Property("RETRY_TOPIC"), record.Property("colour"), record.Property("trace")));
    }

    [Fact]
    public async Task A_popped_message_above_a_lowered_maxMessageSize_comes_again_and_frees_its_offset()
    {
        using var folder = new TemporaryFolder();
        await using (var before = await PopTests.StartAsync(folder: folder))
        {
            await before.SentAsync("orders", new string('x', 5000));
            await before.SentAsync("orders", "small");
        }

        await using var broker = await PopTests.StartAsync(
            folder: folder, options: static o => o with { Store = o.Store with { MaxMessageSizeBytes = 10 } });
        await broker.PoppedAsync(PopClient.PopHeader("orders", invisibleMs: PopClient.Brief), 2);
        await broker.PassInvisibleTimeAsync();

        var again = await broker.PoppedAsync(PopClient.PopHeader("orders"));
        Assert.Equal([5000, 5], again.Select(static message => message.Text.Length));
        Assert.Equal(2, broker.OffsetOf("orders"));
    }

    [Fact]
    public async Task The_largest_accepted_message_of_a_lite_topic_arrives_whole()
    {
        await using var broker = await LiteConsumer.StartBrokerAsync();
        var name = new string('n', LiteTopics.MaxLength);
        var length = await SendLargestAsync(broker, LiteConsumer.Topic, (MessageProperties.LiteTopic, name));
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync(name);

        var record = Assert.Single(await client.PoppedAsync()).Record;

        Assert.Equal((length, "DefaultCluster"), (record.Property("trace")?.Length, record.Property(MessageProperties.Cluster)));
    }

    [Fact]
    public async Task A_stored_message_of_a_lite_topic_without_room_arrives_without_its_largest_property()
    {
        await using var broker = await LiteConsumer.StartBrokerAsync();
        Store(broker, LiteConsumer.Topic, (MessageProperties.LiteTopic, "anna"), ("colour", "red"));
        await LiteConsumer.SendAsync(broker, "ben", "small");
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("anna", "ben");

        var messages = await client.PoppedAsync();

        Assert.Equal(["large", "small"], messages.Select(static message => message.Text).Order(StringComparer.Ordinal));
        var large = messages.Single(static message => message.Text == "large");
        Assert.Equal(("anna", "red", null), (large.LiteTopic, large.Record.Property("colour"), large.Record.Property("trace")));
        await client.AckedAsync(large);
    }

    [Fact]
    public async Task The_largest_accepted_half_message_is_checked_and_arrives_whole()
    {
        await using var broker = await TestBroker.StartAsync();
        var length = await SendLargestAsync(broker, "orders", ("TRAN_MSG", "true"), ("PGROUP", "producers"));

        var record = await CommittedByCheckAsync(broker);

        Assert.Equal((length, "DefaultCluster"), (record.Property("trace")?.Length, record.Property(MessageProperties.Cluster)));
    }

    [Fact]
    public async Task A_stored_half_message_without_room_is_checked_and_loses_only_the_marks_of_the_broker()
    {
        using var folder = new TemporaryFolder();
        int length;
        await using (var before = await TestBroker.StartAsync(folder: folder))
        {
            await before.CreateTopicAsync("orders");
            length = Store(
                before, TopicNames.TransHalf, ("TRAN_MSG", "true"), ("PGROUP", "producers"), ("UNIQ_KEY", "u"), ("REAL_TOPIC", "orders"),
                ("REAL_QID", "0"), ("CLUSTER", "DefaultCluster"), ("MSG_REGION", "DefaultRegion"), ("TRACE_ON", "true"));
        }

        await using var broker = await TestBroker.StartAsync(folder: folder);
        var record = await CommittedByCheckAsync(broker);

        Assert.Equal((length, null), (record.Property("trace")?.Length, record.Property(MessageProperties.Cluster)));
    }

    /// <summary>Returns the length of the longest property that the broker accepts.</summary>
    private static async Task<int> SendLargestAsync(TestBroker broker, string topic, params (string, string)[] more)
    {
        for (var length = MessageRecordCodec.MaxPropertiesBytes; ;)
        {
            var header = TestBroker.Header(topic, 0, TestBroker.Properties([.. more, ("trace", new string('x', length))]));
            var response = await broker.SendAsync(header with { BornTimestamp = broker.NowMs }, "large"u8.ToArray());
            if (response.Code == ResponseCode.Success) return length;
            Assert.Equal(ResponseCode.MessageIllegal, response.Code);
            Assert.InRange(length, 32_200, MessageRecordCodec.MaxPropertiesBytes);
            // A refusal that names size and limit saves hundreds of tries.
            var words = response.Remark!.Split(' ');
            length -= Array.IndexOf(words, "take") is > 0 and var at
                && int.TryParse(words[at + 1], out var size) && int.TryParse(words[^1], out var limit)
                ? size - limit
                : 1;
        }
    }

    /// <summary>Appends a record whose properties are full, as earlier releases did. Returns the length of the filling property.</summary>
    private static int Store(TestBroker broker, string topic, params (string, string)[] more)
    {
        var start = TestBroker.Properties(more) + "trace\u0001";
        var properties = Encoding.UTF8.GetBytes(start.PadRight(MessageRecordCodec.MaxPropertiesBytes, 'x'));
        Assert.True(broker.Node.Store.Append(TestBroker.Message(topic, "large"u8.ToArray(), properties, broker.NowMs)).IsOk);
        return MessageRecordCodec.MaxPropertiesBytes - start.Length;
    }

    private static async Task<MessageRecord> CommittedByCheckAsync(TestBroker broker)
    {
        await TestProducer.ConnectAsync(broker, answer: MessageSysFlag.TransactionCommit);
        await broker.CheckTransactionsAsync();
        return (await broker.ArrivedAsync("orders", 1))[0];
    }
}
