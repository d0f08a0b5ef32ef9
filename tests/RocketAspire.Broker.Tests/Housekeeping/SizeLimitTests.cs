using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Store;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Housekeeping;

/// <summary>A broker with <c>commitLogSizeLimit</c>, small files and a clock that the test moves.</summary>
public sealed class SizeLimitTests : IDisposable
{
    private const int FileSize = 4096;
    private const int Limit = 4 * FileSize;

    private static readonly TimeSpan CleanInterval = new RetentionOptions().CleanResourceInterval;

    private readonly ManualTimeProvider _clock = new();
    private readonly CollectedLogs _logs = new();

    public void Dispose() => _logs.Dispose();

    [Fact]
    public async Task Consumed_files_go_until_the_log_fits_its_limit()
    {
        await using var broker = await StartAsync(Limit);
        var store = broker.Node.Store;
        await broker.CommittedAsync("billing", "orders", 0, await FillAsync(broker, 3 * Limit));

        await TickUntilAsync("the log fits", () => SizeOf(store) <= Limit);

        Assert.InRange(SizeOf(store), Limit - FileSize, Limit);
        Assert.False(_logs.Contains("nconsumed"), _logs.ToString());
        Assert.Single(_logs.Warnings, static line => line.StartsWith("The log has passed its", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_finished_message_that_is_hidden_again_keeps_its_file()
    {
        await using var broker = await StartAsync(Limit);
        await broker.SentAsync("orders", "first");
        var first = Assert.Single(await broker.PoppedAsync(PopClient.PopHeader("orders", queueId: 0), 1));
        await broker.AckedAsync(first);
        while (broker.Node.Store.MaxPhysicalOffset <= 3 * Limit) await broker.SentAsync("other", new string('x', 300));
        await broker.ChangedAsync(first, 86_400_000);
        _clock.AdvanceInSteps(TimeSpan.FromHours(2), CleanInterval);

        await TickUntilAsync("the broker warns", () => _logs.Warnings.Any(static line => line.Contains("pop", StringComparison.Ordinal)));

        Assert.Equal(0, broker.Node.Store.MinPhysicalOffset);
    }

    [Fact]
    public async Task The_slowest_group_keeps_its_messages_up_to_twice_the_limit()
    {
        await using var broker = await StartAsync(Limit);
        var store = broker.Node.Store;
        var sent = await FillAsync(broker, Limit + (3 * FileSize));
        await broker.CommittedAsync("billing", "orders", 0, sent);
        await broker.CommittedAsync("shipping", "orders", 0, 12);
        _clock.AdvanceInSteps(TimeSpan.FromHours(2), CleanInterval);

        await TickUntilAsync("the broker warns", () => _logs.Contains("unconsumed messages of topic orders for group shipping"));

        Assert.Equal(FileSize, store.MinPhysicalOffset);
        Assert.InRange(store.QueueBounds("orders", 0).Min, 1, 12);
    }

    [Theory]
    [InlineData("shipping", "topic orders for group shipping")]
    [InlineData(null, "topic orders (no group has an offset)")]
    public async Task Above_twice_the_limit_unconsumed_messages_go_after_an_hour_and_warnings_count_them(string? group, string whose)
    {
        await using var broker = await StartAsync(Limit);
        var store = broker.Node.Store;
        await FillAsync(broker, 3 * Limit);
        if (group is not null) await broker.CommittedAsync(group, "orders", 0, 0);
        await TickUntilAsync("the broker warns", () => _logs.Contains($"unconsumed messages of {whose}"), TimeSpan.FromSeconds(2));
        Assert.Equal(0, store.MinPhysicalOffset);

        _clock.AdvanceInSteps(TimeSpan.FromHours(1), CleanInterval);
        await TickUntilAsync("the round has ended", () => _logs.Contains("old log files deleted") && SizeOf(store) <= 2 * Limit);

        Assert.InRange(SizeOf(store), (2 * Limit) - FileSize, 2 * Limit);
        await Eventually.TrueAsync("each deleted message is counted", () => Counted(whose) == store.QueueBounds("orders", 0).Min);
    }

    [Fact]
    public async Task Without_a_limit_files_stay_until_they_expire_and_then_warnings_count_unconsumed_messages_too()
    {
        await using var broker = await StartAsync(limit: 0);
        var store = broker.Node.Store;
        await FillAsync(broker, 2 * FileSize);
        await broker.CommittedAsync("shipping", "orders", 0, 3);
        _clock.AdvanceInSteps(TimeSpan.FromHours(2), CleanInterval);
        Assert.Equal(0, store.MinPhysicalOffset);

        _clock.AdvanceInSteps(TimeSpan.FromHours(2), CleanInterval);
        await TickUntilAsync("two files have expired", () => _logs.Contains("2 old log files deleted"));

        Assert.Equal(store.QueueBounds("orders", 0).Min - 3, Counted("topic orders for group shipping"));
        Assert.True(_logs.Contains("older than fileReservedTime"));
    }

    private static long SizeOf(MessageStore store) => store.MaxPhysicalOffset - store.MinPhysicalOffset;

    /// <summary>Returns the number of messages.</summary>
    private static async Task<long> FillAsync(TestBroker broker, long bytes)
    {
        var sent = 0;
        for (; broker.Node.Store.MaxPhysicalOffset <= bytes; sent++) await broker.SentAsync("orders", new string('x', 300));
        broker.Node.Store.WaitForDispatch();
        return sent;
    }

    private long Counted(string whose) => _logs.Warnings
        .Where(static line => line.StartsWith("Unconsumed messages were deleted", StringComparison.Ordinal))
        .Sum(line => long.Parse(line[..line.IndexOf($" of {whose}", StringComparison.Ordinal)].Split(' ')[^1], null));

    private Task<TestBroker> StartAsync(long limit) => TestBroker.StartAsync(
        options => options with
        {
            Retention = new RetentionOptions
            {
                CommitLogSizeLimit = limit,
                FileReservedTime = TimeSpan.FromHours(3),
                DeleteWhen = limit == 0 ? "04" : "",
                DeleteCommitLogFilesInterval = TimeSpan.Zero,
            },
            DiskUsed = static _ => 0.1,
            Store = options.Store with { CommitLogFileSizeBytes = FileSize },
        },
        time: _clock, loggerFactory: _logs);

    private Task TickUntilAsync(string what, Func<bool> condition, TimeSpan? step = null) => Eventually.TrueAsync(what, () =>
    {
        _clock.Advance(step ?? CleanInterval);
        return condition();
    });
}
