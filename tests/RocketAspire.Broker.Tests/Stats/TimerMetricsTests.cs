using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Stats;

public sealed class TimerMetricsTests
{
    private static long Now => MessageClock.OfTest.NowMs;

    private static string After(int seconds) => TestBroker.Properties(("TIMER_DELAY_SEC", $"{seconds}"));

    [Fact]
    public async Task Messages_that_wait_are_told_by_when_they_are_due()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        int[] delays = [35, 650, 700, 7200, 50_000, 200_000];
        foreach (var delay in delays) await broker.SentAsync("orders", "x", properties: After(delay));
        await Eventually.TrueAsync("the timer to know all", () => metrics.Read("timer_dequeue_lag") == 6);

        Assert.Equal(
            ["5: 0", "60: 1", "300: 0", "900: 2", "3600: 0", "14400: 1", "28800: 0", "86400: 1"],
            metrics.Collect("timer_message_snapshot").Select(static span => $"{span.Labels["timer_bound_s"]}: {span.Value}"));
        Assert.Equal("storage_medium=disk storage_type=local timer_bound_s=86400", metrics.Labels("timer_message_snapshot"));
        Assert.Equal((6, 0), (metrics.Read("timing_messages"), metrics.Read("timer_enqueue_lag")));
        Assert.Equal((6, 0), (metrics.Sum("timer_enqueue_total", ("topic", "orders")), metrics.Sum("timer_dequeue_total")));
    }

    [Fact]
    public async Task The_wait_that_a_producer_asks_for_is_recorded_in_seconds()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        var deliverAt = (Now / 1000 * 1000) + 90_000;
        var header = TestBroker.Header("orders", properties: TestBroker.Properties(("TIMER_DELIVER_MS", $"{deliverAt}")));
        await broker.SendAsync(header with { BornTimestamp = deliverAt - 120_000 }, [1]);
        // A broker files a message under the second before the one at which it comes.
        Assert.Equal(119, Assert.Single(metrics.Values("delay_message_latency")));
        Assert.Equal("storage_medium=disk storage_type=local topic=orders", metrics.Labels("delay_message_latency"));
    }

    [Fact]
    public async Task Delivered_messages_are_counted_by_topic()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        await broker.SentAsync("orders", "x", properties: TestBroker.Properties(("TIMER_DELAY_MS", "50")));
        await broker.AdvanceAsync(ms: 1000);
        Assert.Single(await broker.PulledAsync("orders"));
        Assert.Equal((1, 0), (metrics.Sum("timer_dequeue_total", ("topic", "orders")), metrics.Read("timer_dequeue_lag")));
    }

    [Fact]
    public async Task What_a_busy_timer_has_not_taken_in_is_its_lag()
    {
        using var log = new BlockingLog("names no topic to go to");
        await using var broker = await TestBroker.StartAsync(loggerFactory: log);
        using var metrics = new MetricsListener(broker);
        await Eventually.TrueAsync("the timer to have begun", () => broker.Node.Timers.Checkpoint is not null);
        broker.Node.Store.Append(new MessageRecord
        {
            Topic = TopicNames.Timer,
            BornHost = broker.Node.Address.Host,
            StoreHost = broker.Node.Address.Host,
            Properties = MessageProperties.Encode([new(MessageProperties.TimerOutMs, "1000")]),
        });
        await Eventually.TrueAsync("the timer to be held up", () => log.IsBlocking);
        await broker.SentAsync("orders", "x", properties: After(100));
        MessageClock.OfTest.Advance(ms: 30);
        Assert.Equal((1, 30), (metrics.Read("timer_enqueue_lag"), metrics.Read("timer_enqueue_latency")));
        log.Release();
        await Eventually.TrueAsync("the timer to take it", () => metrics.Read("timer_enqueue_latency") == 0);
    }

    /// <summary>A log that keeps its writer waiting at a message until it is released, or a failed test has to end.</summary>
    private sealed class BlockingLog(string text) : ILoggerFactory, ILogger
    {
        private readonly ManualResetEventSlim _open = new();

        public bool IsBlocking { get; private set; }

        public void Release() => _open.Set();

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!formatter(state, exception).Contains(text, StringComparison.Ordinal)) return;
            IsBlocking = true;
            _open.Wait(Eventually.Limit * 2);
        }

        public void Dispose() => _open.Set();
    }
}
