using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Timers;

public sealed class TimerMessageTests
{
    private static long Now => MessageClock.OfTest.NowMs;

    private static string Timed(string name, long value, params (string, string)[] more) =>
        TestBroker.Properties([(name, $"{value}"), .. more]);

    [Fact]
    public async Task A_moment_that_has_passed_is_now_and_a_delay_level_goes_before_it()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { Store = o.Store with { DelayLevelsMs = [10] } });
        await broker.SentAsync("orders", "past", properties: Timed("TIMER_DELIVER_MS", Now - 5000));
        await broker.SentAsync("orders", "level", properties: Timed("TIMER_DELIVER_MS", Now + 60_000, ("DELAY", "1")));
        await broker.AdvanceAsync(ms: 10);
        Assert.Equal(["past", "level"], (await broker.PulledAsync("orders")).Select(TestBroker.Text));
        Assert.Equal(0, broker.Store.QueueBounds(TopicNames.Timer, 0).Max);
    }

    [Fact]
    public async Task Moments_too_far_away_and_those_that_are_no_numbers_are_illegal()
    {
        await using var broker = await TestBroker.StartAsync();
        const string Remark =
            "timer message illegal, the delay time should not be bigger than the max delay 259200000ms; or if set del msg, the delay time "
                + "should be bigger than the current time";
        foreach (
            var properties in new[]
            {
                Timed("TIMER_DELIVER_MS", Now + 259_260_000),
                Timed("TIMER_DELAY_SEC", 259_201),
                Timed("TIMER_DELAY_SEC", long.MaxValue),
                TestBroker.Properties(("TIMER_DELAY_MS", "soon")),
                Timed("TIMER_DELAY_SEC", 259_201, ("TRAN_MSG", "true"), ("PGROUP", "p")),
            }
        )
        {
            var response = await broker.SendAsync("orders", "x", properties: properties);
            Assert.Equal((ResponseCode.MessageIllegal, Remark), response.Outcome());
        }

        await broker.SentAsync("orders", "x", properties: Timed("TIMER_DELAY_SEC", 259_200));
        Assert.Equal(0, broker.Store.QueueBounds("orders", 0).Max);
    }

    [Fact]
    public async Task Timed_messages_can_be_turned_off()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { TimerWheelEnable = false });
        var response = await broker.SendAsync("orders", "x", properties: Timed("TIMER_DELAY_SEC", 1));
        Assert.Equal((ResponseCode.SystemError, "accurate timer message is not enabled, timerWheelEnable is false"), response.Outcome());
        Assert.Equal(ResponseCode.NoPermission, (await broker.SendAsync(TopicNames.Timer, "x")).Code);
    }

    [Fact]
    public async Task What_waits_survives_a_restart_and_nothing_comes_twice()
    {
        using var folder = new TemporaryFolder();
        var due = Now + 2500;
        await using (var broker = await TestBroker.StartAsync(null, folder))
        {
            await broker.SentAsync("orders", "before", properties: Timed("TIMER_DELAY_MS", 1));
            await broker.SentAsync("orders", "across", properties: Timed("TIMER_DELIVER_MS", due));
            await broker.SentAsync("orders", "far", properties: Timed("TIMER_DELAY_SEC", 7000));
            await broker.AdvanceAsync(ms: 1000);
            Assert.Single(await broker.PulledAsync("orders"));
        }

        // The broker's own tables may go: the log says it all.
        Directory.Delete(folder["store/config"], recursive: true);
        await using (var again = await TestBroker.StartAsync(null, folder))
        {
            await again.CreateTopicAsync("orders");
            await again.AdvanceAsync(ms: 1499);
            Assert.Single(await again.PulledAsync("orders"));
            await again.AdvanceAsync(ms: 501);
            Assert.Equal(["before", "across"], (await again.PulledAsync("orders")).Select(TestBroker.Text));
            Assert.Equal(2, again.Store.QueueBounds(TopicNames.TimerProgress, 0).Max);
        }

        await using var last = await TestBroker.StartAsync(null, folder);
        await last.SentAsync("orders", "after", properties: Timed("TIMER_DELAY_MS", 1));
        await last.AdvanceAsync(ms: 1000);
        Assert.Equal(["before", "across", "after"], (await last.PulledAsync("orders")).Select(TestBroker.Text));
    }

    [Fact]
    public async Task Over_a_thousand_of_one_second_all_come_once()
    {
        await using var broker = await TestBroker.StartAsync();
        var due = Now + 3000;
        for (var i = 0; i < 1100; i++)
            await broker.SentAsync("orders", $"m{i}", queueId: i % 4, properties: Timed("TIMER_DELIVER_MS", due));
        await broker.AdvanceAsync(ms: 3000);
        Assert.All(Enumerable.Range(0, 4), queue => Assert.Equal(275, broker.Store.QueueBounds("orders", queue).Max));
        Assert.Equal("m3", TestBroker.Text((await broker.PulledAsync("orders", 3))[0]));
    }

    [Fact]
    public async Task Days_pass_and_each_message_comes_at_its_second()
    {
        await using var broker = await TestBroker.StartAsync();
        var start = Now;
        foreach (var hours in new[] { 70, 1, 25, 2 })
            await broker.SentAsync("orders", $"{hours}h", properties: Timed("TIMER_DELAY_SEC", hours * 3600));
        var expected = new List<string>();
        foreach (var hours in new[] { 1, 2, 25, 70 })
        {
            var justBefore = start + (hours * 3_600_000L) - 1;
            while (Now < justBefore) await broker.AdvanceAsync(Math.Min(60_000, justBefore - Now));
            Assert.Equal(expected.Count, broker.Store.QueueBounds("orders", 0).Max);
            await broker.AdvanceAsync(ms: 1);
            expected.Add($"{hours}h");
            Assert.Equal(expected, (await broker.PulledAsync("orders")).Select(TestBroker.Text));
        }
    }

    [Fact]
    public async Task A_transactions_delay_begins_with_its_commit()
    {
        await using var broker = await TestBroker.StartAsync();
        var sent = await Transactions.TestProducer.SendHalfAsync(broker, "a", 1, ("TIMER_DELAY_MS", "300"));
        Assert.Equal(0, broker.Store.QueueBounds(TopicNames.Timer, 0).Max);
        await broker.AdvanceAsync(ms: 5000);
        Assert.Equal(0, (await Transactions.TestProducer.EndAsync(broker, sent, MessageSysFlag.TransactionCommit)).Code);
        await broker.AdvanceAsync(ms: 299);
        Assert.Equal(0, broker.Store.QueueBounds("orders", 1).Max);
        await broker.AdvanceAsync(ms: 701);
        var record = Assert.Single(await broker.PulledAsync("orders", queueId: 1));
        Assert.Equal(MessageSysFlag.TransactionCommit, MessageSysFlag.TransactionOf(record.SysFlag));
    }

    [Fact]
    public async Task The_log_is_kept_from_the_first_message_that_waits_on()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.SentAsync("orders", "plain");
        Assert.Equal((long.MaxValue, null), broker.Store.Retention.LowestNeeded());
        await broker.SentAsync("orders", "soon", properties: Timed("TIMER_DELAY_MS", 400));
        var waiting = broker.Store.ReadAll(TopicNames.Timer)[0];
        await broker.AdvanceAsync(ms: 399);
        Assert.Equal((waiting.PhysicalOffset, "timed messages"), broker.Store.Retention.LowestNeeded());
        await broker.AdvanceAsync(ms: 601);
        Assert.Equal(2, broker.Store.QueueBounds("orders", 0).Max);
        Assert.Equal(long.MaxValue, broker.Store.Retention.LowestNeeded().Offset);
    }

    [Theory]
    [InlineData("TIMER_DELAY_SEC", 1, 1000)]
    [InlineData("TIMER_DELAY_MS", 700, 700)]
    public async Task The_brokers_own_timer_delivers_a_message_after_its_delay(string name, long value, long delayMs)
    {
        await using var broker = await TestBroker.StartAsync(time: TestClock.Current);
        var sentAt = broker.NowMs;
        var sent = await broker.SentAsync("orders", "later", queueId: 2, properties: Timed(name, value, ("TAGS", "a")));
        Assert.Equal(2, sent.QueueId);
        var record = Assert.Single(await broker.ArrivedAsync("orders", 1, queueId: 2));
        Assert.True(record.StoreTimestamp >= sentAt + delayMs, $"it came {record.StoreTimestamp - sentAt} ms after it was sent");
        Assert.Equal(["later"], (await broker.PulledAsync("orders", 2, subscription: "a")).Select(TestBroker.Text));
        Assert.Null(record.Property("REAL_TOPIC"));
        Assert.NotNull(record.Property("TIMER_OUT_MS"));
    }
}
