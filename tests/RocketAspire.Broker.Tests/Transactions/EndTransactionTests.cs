using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Transactions;

public sealed class EndTransactionTests
{
    private const int Commit = MessageSysFlag.TransactionCommit;
    private const int Rollback = MessageSysFlag.TransactionRollback;

    [Fact]
    public async Task A_half_message_is_seen_only_after_its_commit()
    {
        await using var broker = await TestBroker.StartAsync();
        var sent = await TestProducer.SendHalfAsync(broker, "a", queueId: 2);
        Assert.Equal((2, 0L), (sent.QueueId, sent.QueueOffset));
        Assert.Equal(0, broker.Store.QueueBounds("orders", 2).Max);
        var half = Assert.Single(await broker.PulledAsync(TopicNames.TransHalf));
        Assert.Equal(MessageSysFlag.TransactionNot, MessageSysFlag.TransactionOf(half.SysFlag));

        await TestProducer.EndAsync(broker, sent, Commit).SucceedsAsync();
        var message = Assert.Single(await broker.PulledAsync("orders", queueId: 2));
        Assert.Equal("a", TestBroker.Text(message));
        Assert.Equal((Commit, half.PhysicalOffset), (MessageSysFlag.TransactionOf(message.SysFlag), message.PreparedTransactionOffset));
        Assert.Equal("true", message.Property("TRAN_MSG"));
        Assert.Equal("uniq-a", message.Property("UNIQ_KEY"));
        var mark = Assert.Single(broker.Store.ReadAll(TopicNames.TransOpHalf));
        Assert.Equal(("0", "d"), (TestBroker.Text(mark), mark.Property("TAGS")));
    }

    [Fact]
    public async Task A_half_message_that_is_rolled_back_is_never_seen()
    {
        await using var broker = await TestBroker.StartAsync();
        var sent = await TestProducer.SendHalfAsync(broker, "a");
        await TestProducer.EndAsync(broker, sent, Rollback).SucceedsAsync();
        Assert.Single(broker.Store.ReadAll(TopicNames.TransOpHalf));
        Assert.Equal(0, broker.Store.QueueBounds("orders", 0).Max);
    }

    [Fact]
    public async Task A_second_end_of_the_same_transaction_changes_nothing()
    {
        await using var broker = await TestBroker.StartAsync();
        var sent = await TestProducer.SendHalfAsync(broker, "a");
        foreach (var end in new[] { Commit, Commit, Rollback })
            await TestProducer.EndAsync(broker, sent, end).SucceedsAsync();

        await broker.SentAsync("orders", "b");
        Assert.Equal(["a", "b"], (await broker.PulledAsync("orders")).Select(TestBroker.Text));
        Assert.Equal(1, broker.Store.QueueBounds(TopicNames.TransOpHalf, 0).Max);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_commit_after_a_checkers_rollback_delivers_the_message_once(bool restarts)
    {
        using var folder = new TemporaryFolder();
        var broker = await TestBroker.StartAsync(null, folder);
        var sent = await TestProducer.SendHalfAsync(broker, "a");
        await TestProducer.EndAsync(broker, TestProducer.EndOf(sent, Rollback) with { FromTransactionCheck = true });
        if (restarts) await broker.DisposeAsync();
        await using var same = restarts ? await TestBroker.StartAsync(null, folder) : broker;

        var commits = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => TestProducer.EndAsync(same, sent, Commit)));

        Assert.All(commits, static commit => Assert.Equal((0, null), commit.Outcome()));
        await same.SentAsync("orders", "b");
        Assert.Equal(["a", "b"], (await same.PulledAsync("orders")).Select(TestBroker.Text));
    }

    [Fact]
    public async Task A_transaction_that_passes_on_the_properties_of_a_checked_message_is_one_of_its_own()
    {
        await using var broker = await TestBroker.StartAsync();
        await TestProducer.EndAsync(broker, await TestProducer.SendHalfAsync(broker, "a"), Commit);

        var next = await TestProducer.SendHalfAsync(broker, "b", 0, (MessageProperties.TransactionPreparedQueueOffset, "0"));
        await TestProducer.EndAsync(broker, next, Commit);

        Assert.Equal(["a", "b"], (await broker.PulledAsync("orders")).Select(TestBroker.Text));
    }

    [Fact]
    public async Task An_end_must_name_the_half_message_its_place_and_its_group()
    {
        await using var broker = await TestBroker.StartAsync();
        var plain = await broker.SentAsync("orders", "plain");
        var sent = await TestProducer.SendHalfAsync(broker, "a");
        var right = TestProducer.EndOf(sent, Commit);
        (EndTransactionRequestHeader End, string Remark)[] refusals =
        [
            (right with { ProducerGroup = "others" }, "The producer group wrong"),
            (right with { TranStateTableOffset = 7 }, "The transaction state table offset wrong"),
            (right with { CommitLogOffset = 3 }, "Find prepared transaction message failed"),
            (TestProducer.EndOf(plain, Commit), "Find prepared transaction message failed"),
            (right with { CommitOrRollback = 4 }, "commitOrRollback field wrong"),
        ];
        foreach (var (end, remark) in refusals) Assert.Equal((1, remark), await TestProducer.EndAsync(broker, end).OutcomeAsync());
        Assert.Equal(1, broker.Store.QueueBounds("orders", 0).Max);
    }

    [Fact]
    public async Task Transactions_can_be_forbidden()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { RejectTransactionMessage = true });
        var response = await broker.SendAsync(
            "orders",
            "a",
            properties: TestBroker.Properties(("TRAN_MSG", "true"), ("PGROUP", "producers"))
        );
        Assert.Equal((ResponseCode.NoPermission, "the broker[127.0.0.1] sending transaction message is forbidden"), response.Outcome());
    }

    [Fact]
    public async Task A_transaction_with_a_delay_is_delayed_from_its_commit_on()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { Store = o.Store with { DelayLevelsMs = [50] } });
        var sent = await TestProducer.SendHalfAsync(broker, "a", 1, ("DELAY", "1"));
        await TestProducer.EndAsync(broker, sent, Commit);
        await broker.AdvanceAsync(ms: 50);
        Assert.Equal("a", TestBroker.Text(Assert.Single(await broker.PulledAsync("orders", queueId: 1))));
        Assert.Equal(1, broker.Store.QueueBounds(TopicNames.Schedule, 0).Max);
    }

    [Fact]
    public async Task A_consumers_retry_of_a_transactions_message_is_a_plain_message()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { Store = o.Store with { DelayLevelsMs = [1] } });
        var header = TestBroker.Header(
            "%RETRY%consumers",
            0,
            TestBroker.Properties(("TRAN_MSG", "true"), ("PGROUP", "producers"), ("DELAY", "1"))
        ) with
        {
            ReconsumeTimes = 1,
        };
        Assert.Equal(0, (await broker.SendAsync(header, [1])).Code);
        await broker.AdvanceAsync(ms: 1);
        Assert.Equal(1, broker.Store.QueueBounds("%RETRY%consumers", 0).Max);
        Assert.Equal(0, broker.Store.QueueBounds(TopicNames.TransHalf, 0).Max);
    }

    [Fact]
    public async Task A_slave_ends_no_transaction()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { Role = Protocol.Config.BrokerRole.Slave, BrokerId = 1 });
        var end = new EndTransactionRequestHeader { ProducerGroup = "producers", CommitOrRollback = Commit };
        Assert.Equal(ResponseCode.SlaveNotAvailable, (await TestProducer.EndAsync(broker, end)).Code);
    }
}
