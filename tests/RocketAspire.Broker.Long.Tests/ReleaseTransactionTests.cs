using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Broker.Tests.Transactions;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.TestBroker;

namespace RocketAspire.Broker.Long.Tests;

public sealed class ReleaseTransactionTests
{
    private static readonly string Transactional = Properties(("TRAN_MSG", "true"), ("PGROUP", "producers"), ("UNIQ_KEY", "id"));

    [Theory]
    [InlineData(null, null, null)]
    [InlineData("4.9", null, "true")]
    [InlineData("5.3", "id", "true")]
    public async Task A_committed_message_has_the_properties_of_the_release(string? release, string? transactionId, string? wait)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        await CommitAsync(broker, await BeginAsync(broker, ("WAIT", "true")));

        var message = Assert.Single(await broker.PulledAsync("orders"));
        Assert.Equal((transactionId, wait), (message.Property("__transactionId__"), message.Property("WAIT")));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("4.9", 2)]
    [InlineData("5.3", 2)]
    public async Task A_release_delivers_a_message_once_for_each_commit(string? release, int count)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);
        var end = await BeginAsync(broker);

        Assert.Equal((0, 0), (await CommitAsync(broker, end), await CommitAsync(broker, end)));

        Assert.Equal(count, Stored(broker, "orders"));
    }

    [Theory]
    [InlineData(null, "DELAY", 1)]
    [InlineData("4.9", "DELAY", 0)]
    [InlineData("5.3", "DELAY", 0)]
    [InlineData(null, "TIMER_DELAY_SEC", 1)]
    [InlineData("4.9", "TIMER_DELAY_SEC", 1)]
    [InlineData("5.3", "TIMER_DELAY_SEC", 0)]
    public async Task A_release_loses_a_committed_message_that_has_a_delay(string? release, string delay, int count)
    {
        await using var broker = await ReleaseBroker.StartAsync(release, "messageDelayLevel=1h");

        Assert.Equal(ResponseCode.Success, await CommitAsync(broker, await BeginAsync(broker, (delay, "3600"))));

        Assert.Equal(count, Stored(broker, "orders", TopicNames.Schedule, TopicNames.Timer));
    }

    [Theory]
    [InlineData(null, ResponseCode.Success)]
    [InlineData("4.9", ResponseCode.Success)]
    [InlineData("5.3", ResponseCode.IllegalOperation)]
    public async Task On_5_3_only_a_check_ends_a_transaction_after_its_immunity_time(string? release, int code)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);
        // The test messages were born years ago.
        var end = await BeginAsync(broker, (MessageProperties.CheckImmunityTimeInSeconds, "1"));

        Assert.Equal(code, await CommitAsync(broker, end));
        Assert.Equal(ResponseCode.Success, await CommitAsync(broker, end with { FromTransactionCheck = true }));
    }

    [Theory]
    [InlineData(null, TopicNames.Schedule)]
    [InlineData("4.9", TopicNames.TransHalf)]
    [InlineData("5.3", TopicNames.Schedule)]
    public async Task On_4_9_the_retry_of_a_transactional_message_is_a_half_message_again(string? release, string storedIn)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        await broker.SendAsync(Header("%RETRY%workers", 0, Transactional + Properties(("DELAY", "1"))) with { ReconsumeTimes = 1 }, [1]);

        Assert.Equal(1, Stored(broker, storedIn));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("4.9", 2)]
    [InlineData("5.3", 2)]
    public async Task A_release_checks_a_transaction_again_that_committed_after_its_first_check(string? release, int count)
    {
        var logs = new CollectedLogs();
        await using var broker = await ReleaseBroker.StartAsync(release, logs, "transactionCheckInterval=86400000");
        var producer = await TestProducer.ConnectAsync(broker);
        var sent = await producer.SendHalfAsync("a");
        Assert.True(await broker.CheckTransactionsAsync());
        await Eventually.TrueAsync("the first check", () => !producer.Asked.IsEmpty);

        await CommitAsync(broker, TestProducer.EndOf(sent, MessageSysFlag.TransactionCommit));
        producer.Answer = MessageSysFlag.TransactionCommit;

        Assert.Equal(count == 2, await broker.CheckTransactionsAsync());
        await Eventually.TrueAsync("the answer to the check", () => Stored(broker, TopicNames.TransOpHalf) == count);
        Assert.False(await broker.CheckTransactionsAsync());
        Assert.Equal((count, count == 2), (Stored(broker, "orders"), logs.Contains("is checked again")));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("4.9", false)]
    [InlineData("5.3", false)]
    public async Task A_release_never_checks_a_transaction_whose_immunity_outlasts_all_rounds(string? release, bool isChecked)
    {
        var logs = new CollectedLogs();
        await using var broker = await ReleaseBroker.StartAsync(
            release, logs, "transactionCheckInterval=86400000", "transactionCheckMax=3");
        await TestProducer.SendHalfAsync(broker, "a", 0, (MessageProperties.CheckImmunityTimeInSeconds, "3600"));
        for (var round = 0; round < 3; round++) Assert.False(await broker.CheckTransactionsAsync());

        await broker.AdvanceAsync(ms: 3_600_000);

        Assert.Equal((isChecked, !isChecked), (await broker.CheckTransactionsAsync(), logs.Contains("is never checked")));
        Assert.Equal(isChecked ? 0 : 1, Stored(broker, TopicNames.TransCheckMaxTime));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("4.9", false)]
    [InlineData("5.3", false)]
    public async Task A_release_gives_up_a_transaction_that_is_older_than_its_files(string? release, bool isChecked)
    {
        await using var broker = await ReleaseBroker.StartAsync(release, "transactionCheckInterval=86400000");
        var born = MessageClock.OfTest.GetUtcNow().AddDays(-4).ToUnixTimeMilliseconds();
        await broker.SendAsync(Header("orders") with { Properties = Transactional, BornTimestamp = born }, "m"u8.ToArray());

        Assert.Equal(isChecked, await broker.CheckTransactionsAsync());
        Assert.Equal(isChecked ? 0 : 1, Stored(broker, TopicNames.TransCheckMaxTime));
    }

    private static async Task<EndTransactionRequestHeader> BeginAsync(TestBroker broker, params (string, string)[] further)
    {
        await broker.SentAsync("orders", "m", properties: Transactional + Properties(further));
        var half = Assert.Single(await broker.PulledAsync(TopicNames.TransHalf));
        return new()
        {
            ProducerGroup = "producers",
            CommitLogOffset = half.PhysicalOffset,
            TranStateTableOffset = half.QueueOffset,
            CommitOrRollback = MessageSysFlag.TransactionCommit,
        };
    }

    private static async Task<int> CommitAsync(TestBroker broker, EndTransactionRequestHeader end) =>
        (await broker.InvokeAsync(RequestCode.EndTransaction, end)).Code;

    private static long Stored(TestBroker broker, params string[] topics) => topics.Sum(topic => broker.Store.QueueBounds(topic, 0).Max);
}
