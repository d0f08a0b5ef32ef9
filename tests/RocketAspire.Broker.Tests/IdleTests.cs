using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests;

/// <summary>A broker stops its short timers while nothing waits, and starts them again for the next request.</summary>
public sealed class IdleTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly ManualTimeProvider _time = new();

    [Fact]
    public async Task The_timers_of_an_idle_broker_fire_less_than_four_times_a_second()
    {
        var counting = new CountingClock(_time);
        await using var broker = await StartIdleAsync(counting);
        var before = counting.Firings;

        _time.Advance(TimeSpan.FromSeconds(20));

        Assert.InRange(counting.Firings - before, 1, 79);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_an_idle_time_a_waiting_pop_gets_the_message_whose_invisible_time_is_over(bool isOrdered)
    {
        await using var broker = await StartIdleAsync(_time);
        await broker.PoppedAsync(PopHeader("orders", invisibleMs: 10_000) with { Order = isOrdered }, 1);

        var waiting = broker.PopAsync(PopHeader("orders", pollMs: 3_600_000) with { Order = isOrdered });

        Assert.Equal("m0", Assert.Single(Read(await AnswerAsync(waiting))).Text);
    }

    [Fact]
    public async Task After_an_idle_time_a_held_pop_ends_when_its_time_is_over()
    {
        await using var broker = await StartIdleAsync(_time);

        var waiting = broker.PopAsync(PopHeader("orders", queueId: 1, pollMs: 5000));

        Assert.Equal(ResponseCode.PollingTimeout, (await AnswerAsync(waiting)).Code);
    }

    [Fact]
    public async Task A_sweeper_runs_from_a_wake_until_its_work_is_done()
    {
        var (work, sweeps) = (0, 0);
        await using var sweeper = new Sweeper(Interval, () => work > 0, () => (work, sweeps) = (work - 1, sweeps + 1), _time);
        Assert.False(_time.HasWaitingTimer);

        work = 3;
        sweeper.Wake();
        _time.Advance(Interval / 2);
        // A second call doesn't postpone the sweep.
        sweeper.Wake();
        _time.Advance(Interval * 2.5);
        Assert.Equal(3, sweeps);

        _time.Advance(Interval);
        Assert.False(_time.HasWaitingTimer);
    }

    [Fact]
    public async Task Work_that_comes_just_after_a_sweeper_has_found_none_is_swept()
    {
        var (looks, sweeps) = (0, 0);
        Sweeper? sweeper = null;
        await using var owned = sweeper = new(Interval, FindsNoWork, () => sweeps++, _time);

        sweeper.Wake();
        _time.Advance(Interval * 10);

        Assert.Equal(2, sweeps);

        bool FindsNoWork()
        {
            if (++looks == 1) sweeper!.Wake();
            return false;
        }
    }

    /// <summary>With one message, and after an idle second.</summary>
    private async Task<TestBroker> StartIdleAsync(TimeProvider clock)
    {
        var broker = await TestBroker.StartAsync(time: clock);
        await broker.CreateGroupAsync();
        await broker.CreateTopicAsync("orders");
        await PopTests.FillAsync(broker, 1);
        await broker.Node.Pending.DeliverDueAsync();
        _time.Advance(TimeSpan.FromSeconds(1));
        return broker;
    }

    /// <summary>Only moves the clock, so the answer comes from the broker's own timers.</summary>
    private async Task<RemotingCommand> AnswerAsync(Task<RemotingCommand> request)
    {
        await Eventually.TrueAsync("the answer", () =>
        {
            _time.Advance(Interval * 2);
            return request.IsCompleted;
        });
        return await request;
    }

    private sealed class CountingClock(TimeProvider inner) : TimeProvider
    {
        private int _firings;

        public int Firings => Volatile.Read(ref _firings);

        public override long TimestampFrequency => inner.TimestampFrequency;

        public override long GetTimestamp() => inner.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => inner.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            return inner.CreateTimer(Fire, state, dueTime, period);

            void Fire(object? given)
            {
                Interlocked.Increment(ref _firings);
                callback(given);
            }
        }
    }
}
