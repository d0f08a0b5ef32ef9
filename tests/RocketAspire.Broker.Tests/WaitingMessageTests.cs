using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tests.Transactions;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

/// <summary>Topics and settings change while delayed, timed and half messages wait.</summary>
public sealed class WaitingMessageTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("DELAY", "2", false)]
    [InlineData("DELAY", "2", true)]
    [InlineData("TIMER_DELAY_SEC", "5", false)]
    [InlineData("TIMER_DELAY_SEC", "5", true)]
    public async Task A_message_that_waited_for_a_deleted_topic_does_not_arrive_in_a_new_one(string name, string value, bool restarts)
    {
        var properties = TestBroker.Properties((name, value));
        await using var broker = await AfterAsync(Folder, restarts, async first =>
        {
            await first.SentAsync("orders", "old", properties: properties);
            await first.SentAsync("others", "kept", properties: properties);
            await first.DeleteTopicAsync("orders").SucceedsAsync();
            await first.SentAsync("orders", "new", properties: properties);
        });

        Assert.Equal(["new"], await DeliveredAsync(broker, "orders"));
        Assert.Equal(["kept"], await DeliveredAsync(broker, "others"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_commit_of_a_half_message_of_a_deleted_topic_delivers_nothing(bool restarts)
    {
        var halves = new List<SendMessageResponseHeader>();
        await using var broker = await AfterAsync(Folder, restarts, async first =>
        {
            halves.Add(await TestProducer.SendHalfAsync(first, "old"));
            await first.DeleteTopicAsync("orders").SucceedsAsync();
            halves.Add(await TestProducer.SendHalfAsync(first, "new"));
        });

        foreach (var half in halves) await CommitAsync(broker, half);

        Assert.Equal(["new"], await DeliveredAsync(broker, "orders"));
    }

    [Fact]
    public async Task No_producer_is_asked_about_a_half_message_of_a_deleted_topic()
    {
        await using var broker = await TestBroker.StartAsync();
        var producer = await TestProducer.ConnectAsync(broker, answer: MessageSysFlag.TransactionCommit);
        await SendHalfAsync(broker, "old");
        await broker.DeleteTopicAsync("orders").SucceedsAsync();
        await SendHalfAsync(broker, "new");

        await broker.CheckTransactionsAsync();

        Assert.Equal("new", TestBroker.Text(Assert.Single(await broker.ArrivedAsync("orders", 1))));
        Assert.Equal("new", Assert.Single(producer.Asked).Header.MsgId);
    }

    [Fact]
    public async Task Waiting_messages_above_a_lowered_maxMessageSize_arrive_and_can_become_dead_letters()
    {
        var body = new string('x', 5000);
        SendMessageResponseHeader? half = null;
        await using var broker = await AfterAsync(
            Folder,
            restarts: true,
            async first =>
            {
                await first.SentAsync("delayed", body, properties: TestBroker.Properties(("DELAY", "2")));
                await first.SentAsync("timed", body, properties: TestBroker.Properties(("TIMER_DELAY_SEC", "5")));
                half = await TestProducer.SendHalfAsync(first, body);
            },
            static options => options with { Store = options.Store with { MaxMessageSizeBytes = 1000 } });

        await CommitAsync(broker, half!);
        await SendBackTests.SentBackAsync(broker, (await broker.ArrivedAsync("orders", 1))[0], -1);

        foreach (var topic in new[] { "delayed", "timed", "%DLQ%consumers" }) Assert.Equal([body], await DeliveredAsync(broker, topic));
    }

    private static async Task<TestBroker> AfterAsync(
        TemporaryFolder folder, bool restarts, Func<TestBroker, Task> act, Func<BrokerOptions, BrokerOptions>? change = null)
    {
        var broker = await TestBroker.StartAsync(folder: folder);
        await act(broker);
        if (!restarts) return broker;
        await broker.DisposeAsync();
        return await TestBroker.StartAsync(change, folder);
    }

    /// <summary>Lets the delay of five seconds pass. Messages that wait equally long arrive in the order of sending.</summary>
    private static async Task<IEnumerable<string>> DeliveredAsync(TestBroker broker, string topic)
    {
        await broker.AdvanceAsync(ms: 5000);
        return broker.Store.ReadAll(topic).Select(TestBroker.Text);
    }

    private static async Task SendHalfAsync(TestBroker broker, string id)
    {
        var header = TestBroker.Header("orders", 0, TestBroker.Properties(("TRAN_MSG", "true"), ("PGROUP", "producers"), ("UNIQ_KEY", id)));
        var born = header with { BornTimestamp = broker.NowMs };
        Assert.Equal(0, (await broker.SendAsync(born, System.Text.Encoding.UTF8.GetBytes(id))).Code);
    }

    private static async Task CommitAsync(TestBroker broker, SendMessageResponseHeader half) =>
        Assert.Equal(0, (await TestProducer.EndAsync(broker, half, MessageSysFlag.TransactionCommit)).Code);
}
