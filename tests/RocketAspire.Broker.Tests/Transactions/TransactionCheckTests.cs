using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Transactions;

public sealed class TransactionCheckTests
{
    private const int Commit = MessageSysFlag.TransactionCommit;
    private const int Rollback = MessageSysFlag.TransactionRollback;

    [Fact]
    public async Task A_producer_is_asked_about_an_open_transaction_and_its_answer_counts()
    {
        await using var broker = await TestBroker.StartAsync(
            static o => o with { TransactionCheckInterval = TimeSpan.FromMilliseconds(40) });
        var producer = await TestProducer.ConnectAsync(broker, answer: Commit);
        var sent = await producer.SendHalfAsync("a", queueId: 3);
        // The broker's own timer starts this round.
        await broker.AdvanceAsync(ms: 6000);
        var message = Assert.Single(await broker.ArrivedAsync("orders", 1, queueId: 3));
        Assert.Equal("a", TestBroker.Text(message));
        Assert.True(producer.Asked.TryPeek(out var asked));
        Assert.Equal(
            ("orders", 3, "a", "1"),
            (asked.Half.Topic, asked.Half.QueueId, TestBroker.Text(asked.Half), asked.Half.Property("TRANSACTION_CHECK_TIMES"))
        );
        Assert.Equal(("uniq-a", "uniq-a"), (asked.Header.MsgId, asked.Header.TransactionId));
        Assert.Equal(MessageId.Create(broker.Node.Address.Host, asked.Header.CommitLogOffset), asked.Header.OffsetMsgId);

        // The producer's own commit of the first half message crosses with its answer: it comes once all the same.
        await TestProducer.EndAsync(broker, sent, Commit);
        await SettledAsync(broker);
        Assert.Equal(1, broker.Store.QueueBounds("orders", 3).Max);
    }

    [Fact]
    public async Task A_producer_is_asked_only_about_what_its_answer_will_find()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(TestBroker.WithSyncFlush, device: device);
        await broker.CreateTopicAsync("orders");
        await TestProducer.SendHalfAsync(broker, "a");
        device.Block();
        var producer = await TestProducer.ConnectAsync(broker, answer: Commit);
        var round = broker.CheckTransactionsAsync();
        await Eventually.TrueAsync("the half message's copy to be flushed", () => device.Waiting > 0);
        await broker.InvokeAsync(
            RequestCode.HeartBeat,
            null,
            new Protocol.Bodies.HeartbeatData { ClientId = "p1", Producers = ["producers"] }.Encode(),
            producer.Client
        );
        Assert.Empty(producer.Asked);
        device.Release();
        Assert.True(await round);
        Assert.Equal("a", TestBroker.Text(Assert.Single(await broker.ArrivedAsync("orders", 1))));
    }

    [Fact]
    public async Task A_rollback_as_answer_ends_the_asking()
    {
        await using var broker = await TestBroker.StartAsync();
        var producer = await TestProducer.ConnectAsync(broker, answer: Rollback);
        await producer.SendHalfAsync("a");
        await broker.CheckTransactionsAsync();
        await EndedAsync(broker, 1);
        await SettledAsync(broker);
        Assert.Equal(0, broker.Store.QueueBounds("orders", 0).Max);
        // Each check stores the half message again.
        Assert.Equal((1, 2), (producer.Asked.Count, broker.Store.QueueBounds(TopicNames.TransHalf, 0).Max));
    }

    [Fact]
    public async Task A_transaction_without_an_answer_is_given_up_and_can_be_resumed()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { TransactionCheckMax = 3 });
        var producer = await TestProducer.ConnectAsync(broker);
        await producer.SendHalfAsync("a", queueId: 1);
        for (var round = 0; round < 4; round++) await broker.CheckTransactionsAsync();
        await Eventually.TrueAsync("three checks", () => producer.Asked.Count >= 3);
        var given = Assert.Single(await broker.ArrivedAsync(TopicNames.TransCheckMaxTime, 1));
        Assert.Equal(
            ("3", "orders", "1"),
            (given.Property("TRANSACTION_CHECK_TIMES"), given.Property("REAL_TOPIC"), given.Property("REAL_QID"))
        );
        Assert.Equal(["1", "2", "3"], producer.Asked.Select(static a => a.Half.Property("TRANSACTION_CHECK_TIMES")));

        producer.Answer = Commit;
        var id = MessageId.Create(broker.Node.Address.Host, given.PhysicalOffset);
        await broker.InvokeAsync(RequestCode.ResumeCheckHalfMessage, new ResumeCheckHalfMessageRequestHeader(id)).SucceedsAsync();
        await broker.CheckTransactionsAsync();
        Assert.Equal("a", TestBroker.Text(Assert.Single(await broker.ArrivedAsync("orders", 1, queueId: 1))));
    }

    [Theory]
    [InlineData("nonsense")]
    [InlineData("7F00000100002A9F00000000000FFFFF")]
    public async Task Only_a_message_that_is_there_can_be_resumed(string id)
    {
        await using var broker = await TestBroker.StartAsync();
        var response = await broker.InvokeAsync(RequestCode.ResumeCheckHalfMessage, new ResumeCheckHalfMessageRequestHeader(id));
        Assert.Equal(ResponseCode.SystemError, response.Code);
        var plain = await broker.SentAsync("orders", "plain");
        response = await broker.InvokeAsync(RequestCode.ResumeCheckHalfMessage, new ResumeCheckHalfMessageRequestHeader(plain.MsgId));
        Assert.Equal(
            (ResponseCode.SystemError, "Put message back to RMQ_SYS_TRANS_HALF_TOPIC failed: the message in orders is no half message"),
            response.Outcome()
        );
    }

    [Fact]
    public async Task An_immune_transaction_is_not_asked_about_and_its_end_counts_though_its_half_message_was_moved()
    {
        await using var broker = await TestBroker.StartAsync();
        var producer = await TestProducer.ConnectAsync(broker, answer: Commit);
        var immune = await producer.SendHalfAsync("immune", 0, ("CHECK_IMMUNITY_TIME_IN_SECONDS", "3600"));
        await CopyAsync(broker, times: 2);
        Assert.Equal(0, (await TestProducer.EndAsync(broker, immune, Commit)).Code);
        await EndedAsync(broker, 1);
        await SettledAsync(broker);
        Assert.Equal(["immune"], (await broker.ArrivedAsync("orders", 1)).Select(TestBroker.Text));

        // Had its end not counted, it would be copied on in each round: another message's whole way shows that rounds ran.
        var copies = broker.Store.QueueBounds(TopicNames.TransHalf, 0).Max;
        await producer.SendHalfAsync("after");
        await broker.CheckTransactionsAsync();
        await broker.ArrivedAsync("orders", 2);
        await EndedAsync(broker, 2);
        await SettledAsync(broker);
        Assert.Equal(copies + 2, broker.Store.QueueBounds(TopicNames.TransHalf, 0).Max);
        Assert.Equal(["after"], producer.Asked.Select(static a => TestBroker.Text(a.Half)).Distinct());
    }

    [Fact]
    public async Task Waiting_for_an_immune_transaction_does_not_use_up_its_checks()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { TransactionCheckMax = 10 });
        var producer = await TestProducer.ConnectAsync(broker, answer: Commit);
        await producer.SendHalfAsync("a", 0, ("CHECK_IMMUNITY_TIME_IN_SECONDS", "330"));
        await CopyAsync(broker, times: 11);
        Assert.Empty(producer.Asked);
        await broker.AdvanceAsync(ms: 330_000);
        await broker.CheckTransactionsAsync();
        await broker.ArrivedAsync("orders", 1);
        Assert.Equal(0, broker.Store.QueueBounds(TopicNames.TransCheckMaxTime, 0).Max);
    }

    [Fact]
    public async Task Another_producer_of_the_group_is_asked_when_the_sender_is_gone()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new Stats.MetricsListener(broker);
        var first = await TestProducer.ConnectAsync(broker);
        await first.SendHalfAsync("a");
        first.Client.CloseConnection(broker.Address);
        await Eventually.TrueAsync("the broker to lose the sender", () => metrics.Read("producer_connections") is null or 0);
        await TestProducer.ConnectAsync(broker, answer: Commit, "p2");
        await broker.CheckTransactionsAsync();
        Assert.Equal("a", TestBroker.Text(Assert.Single(await broker.ArrivedAsync("orders", 1))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task After_a_restart_open_transactions_are_asked_about_and_ended_ones_are_not(bool keepOffsets)
    {
        using var folder = new TemporaryFolder();
        SendMessageResponseHeader open;
        await using (var broker = await TestBroker.StartAsync(static o => o, folder))
        {
            var done = await TestProducer.SendHalfAsync(broker, "done");
            open = await TestProducer.SendHalfAsync(broker, "open");
            var back = await TestProducer.SendHalfAsync(broker, "back");
            await TestProducer.EndAsync(broker, done, Commit);
            await TestProducer.EndAsync(broker, back, Rollback);
        }

        if (!keepOffsets) File.Delete(folder["store/config/consumerOffset.json"]);
        await using var again = await TestBroker.StartAsync(folder: folder);
        var producer = await TestProducer.ConnectAsync(again, answer: Commit);
        await again.CheckTransactionsAsync();
        await EndedAsync(again, 3);
        await SettledAsync(again);
        Assert.Equal(["done", "open"], (await again.PulledAsync("orders")).Select(TestBroker.Text));
        Assert.Equal(["open"], producer.Asked.Select(static a => TestBroker.Text(a.Half)).Distinct());
    }

    [Fact]
    public async Task Offsets_saved_beyond_the_logs_end_hide_no_new_half_message()
    {
        using var folder = new TemporaryFolder();
        await using (var broker = await TestBroker.StartAsync(null, folder))
        {
            broker.Node.Tables.ConsumerOffsets.Commit("CID_RMQ_SYS_TRANS", TopicNames.TransHalf, 0, 100);
            broker.Node.Tables.ConsumerOffsets.Commit("CID_RMQ_SYS_TRANS", TopicNames.TransOpHalf, 0, 100);
        }

        await using var again = await TestBroker.StartAsync(folder: folder);
        var producer = await TestProducer.ConnectAsync(again, answer: Commit);
        await producer.SendHalfAsync("a");
        await again.CheckTransactionsAsync();
        Assert.Single(await again.ArrivedAsync("orders", 1));
    }

    /// <summary>Runs rounds that each copy the only half message.</summary>
    private static async Task CopyAsync(TestBroker broker, int times)
    {
        for (var round = 0; round < times; round++) await broker.CheckTransactionsAsync();
        Assert.Equal(times + 1, broker.Store.QueueBounds(TopicNames.TransHalf, 0).Max);
    }

    /// <summary>A producer answers a check with a one-way request.</summary>
    private static Task EndedAsync(TestBroker broker, long count) =>
        Eventually.TrueAsync($"{count} ended transactions", () => broker.Store.QueueBounds(TopicNames.TransOpHalf, 0).Max >= count);

    /// <summary>Waits until the service has seen the end of everything: both its offsets stand at the queues' ends.</summary>
    private static Task SettledAsync(TestBroker broker) =>
        Eventually.TrueAsync("all transactions to be settled", async () =>
        {
            await broker.CheckTransactionsAsync();
            var offsets = broker.Node.Tables.ConsumerOffsets;
            return offsets.Query("CID_RMQ_SYS_TRANS", TopicNames.TransHalf, 0) == broker.Store.QueueBounds(TopicNames.TransHalf, 0).Max
                && offsets.Query("CID_RMQ_SYS_TRANS", TopicNames.TransOpHalf, 0)
                    == broker.Store.QueueBounds(TopicNames.TransOpHalf, 0).Max;
        });
}
