using RocketAspire.Broker.Tests.Transactions;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Stats;

public sealed class TransactionMetricsTests
{
    private static long Now => MessageClock.OfTest.NowMs;

    [Fact]
    public async Task Open_transactions_are_told_by_topic_and_their_ends_are_counted()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        var bornAt = Now - 7000;
        var header = TestBroker.Header("orders", properties: TestBroker.Properties(("TRAN_MSG", "true"), ("PGROUP", "producers")));
        var response = await broker.SendAsync(header with { BornTimestamp = bornAt }, [1]);
        var first = response.Header<SendMessageResponseHeader>();
        var second = await TestProducer.SendHalfAsync(broker, "b");
        await TestProducer.SendHalfAsync(broker, "c");
        Assert.Equal(3, metrics.Read("half_messages", ("topic", "orders")));

        response = await TestProducer.EndAsync(broker, first, MessageSysFlag.TransactionCommit);
        Assert.Equal(ResponseCode.Success, response.Code);
        Assert.Equal(7, Assert.Single(metrics.Values("finish_message_latency", ("topic", "orders"))));
        await TestProducer.EndAsync(broker, second, MessageSysFlag.TransactionRollback);
        Assert.Equal((1, 1), (metrics.Sum("commit_messages_total"), metrics.Sum("rollback_messages_total")));
        Assert.Equal("topic=orders", metrics.Labels("rollback_messages_total"));
        Assert.Equal(1, metrics.Read("half_messages"));
    }

    [Fact]
    public async Task Open_transactions_count_once_however_often_their_producers_were_asked_and_after_a_restart()
    {
        using var folder = new TemporaryFolder();
        await using (var broker = await TestBroker.StartAsync(folder: folder))
        {
            using var metrics = new MetricsListener(broker);
            await TestProducer.SendHalfAsync(broker, "open");
            var ended = await TestProducer.SendHalfAsync(broker, "ended");
            await TestProducer.EndAsync(broker, ended, MessageSysFlag.TransactionCommit);
            for (var round = 0; round < 3; round++) await broker.CheckTransactionsAsync();
            Assert.Equal(5, broker.Store.QueueBounds(TopicNames.TransHalf, 0).Max);
            Assert.Equal(1, metrics.Read("half_messages"));
        }

        await using var again = await TestBroker.StartAsync(folder: folder);
        using var later = new MetricsListener(again);
        await again.CheckTransactionsAsync();
        Assert.Equal(1, later.Read("half_messages", ("topic", "orders")));
    }

    [Fact]
    public async Task A_transaction_that_is_given_up_is_open_no_more()
    {
        await using var broker = await TestBroker.StartAsync(static options => options with { TransactionCheckMax = 1 });
        using var metrics = new MetricsListener(broker);
        await TestProducer.SendHalfAsync(broker, "a");
        for (var round = 0; round < 2; round++) await broker.CheckTransactionsAsync();
        Assert.Equal(1, broker.Store.QueueBounds(TopicNames.TransCheckMaxTime, 0).Max);
        Assert.Equal(0, metrics.Read("half_messages", ("topic", "orders")));
    }
}
