using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class AsyncFlushTests
{
    [Fact]
    public async Task The_interval_begins_with_an_append_and_ends_with_a_sync_also_after_an_idle_time()
    {
        var (time, interval) = (new ManualTimeProvider(), TimeSpan.FromHours(1));
        var options = Options with
        {
            Flush = FlushMode.Async,
            FlushIntervalMs = (int)interval.TotalMilliseconds,
            CheckpointIntervalMs = int.MaxValue,
        };
        var clock = new IntervalClock(time, interval);
        await using var store = await OpenAsync(new PowerLossDevice(), options, clock);

        for (var round = 1; round <= 3; round++)
        {
            time.Advance(interval * 2);
            var end = store.AppendOk(Message("one")).EndOffset;
            await Eventually.TrueAsync("the interval to begin", () => clock.Intervals == round);
            Assert.True(store.FlushedOffset < end);

            time.Advance(interval);

            await Eventually.TrueAsync("the sync", () => store.FlushedOffset == end);
        }
    }

    /// <summary>Counts the timers that were set for the interval.</summary>
    private sealed class IntervalClock(TimeProvider inner, TimeSpan interval) : TimeProvider
    {
        private int _intervals;

        public int Intervals => Volatile.Read(ref _intervals);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = inner.CreateTimer(callback, state, dueTime, period);
            if (dueTime == interval) Interlocked.Increment(ref _intervals);
            return timer;
        }
    }
}
