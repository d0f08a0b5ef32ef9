using RocketAspire.Broker.Timers;

namespace RocketAspire.Broker.Tests.Timers;

public sealed class TimerWheelTests
{
    private const long Hour = TimerWheel.WindowMs;

    private readonly TimerWheel _wheel = new();

    [Fact]
    public void Messages_come_by_second_and_in_the_order_of_their_queue()
    {
        _wheel.Reset(TimerProgress.None, 0, 0);
        _wheel.Add(0, 3000);
        _wheel.Add(1, 2000);
        _wheel.Add(2, 3000 | 1);
        _wheel.Add(3, 2000);
        Assert.Equal(2000, _wheel.NextDue);
        Assert.Empty(_wheel.TakeDue(1999, out _));
        Assert.Equal([new(1, false), new(3, false)], _wheel.TakeDue(5000, out var due));
        Assert.Equal(2000, due);
        Assert.Equal(new TimerProgress(2000, 3, 4, 0), _wheel.Delivered(2000, 3, 2));
        Assert.Equal([new(0, false), new(2, true)], _wheel.TakeDue(5000, out due));
        Assert.Equal(new TimerProgress(3000, 2, 4, 4), _wheel.Delivered(3000, 2, 2));
        Assert.Equal((0L, long.MaxValue), (_wheel.Waiting, _wheel.NextDue));
    }

    [Fact]
    public void What_was_delivered_is_not_taken_again_and_what_came_late_is()
    {
        _wheel.Reset(new TimerProgress(2000, 5, 8, 2), 0, 0);
        Assert.Equal(2, _wheel.Next);
        long[] dues = [0, 0, 1000, 2000, 3000, 2000, 2000, 1000, 1000, 2000];
        for (var offset = 2; offset < dues.Length; offset++) _wheel.Add(offset, dues[offset]);

        // 4 is due later, 6 stands behind the last one of its second, 8 and 9 had not been seen.
        var waiting = new List<long>();
        while (_wheel.NextDue != long.MaxValue) waiting.AddRange(_wheel.TakeDue(long.MaxValue, out _).Select(static m => m.Offset));
        Assert.Equal([8, 6, 9, 4], waiting);
    }

    [Fact]
    public void What_came_after_its_second_does_not_bring_back_what_was_delivered()
    {
        _wheel.Reset(TimerProgress.None, 0, 0);
        _wheel.Add(0, 9000);
        _wheel.Add(1, 5000);
        _wheel.TakeDue(5000, out _);
        _wheel.Delivered(5000, 1, 1);
        _wheel.Add(2, 3000);
        _wheel.Add(3, 4000);
        _wheel.TakeDue(5000, out var due);
        Assert.Equal([false, true, true, false], Covered(_wheel.Delivered(due, 2, 1), 9000, 5000, 3000, 4000));
        _wheel.TakeDue(5000, out due);
        Assert.Equal([false, true, true, true], Covered(_wheel.Delivered(due, 3, 1), 9000, 5000, 3000, 4000));
    }

    [Fact]
    public void Progress_from_before_the_clock_was_set_back_does_not_cover_later_messages()
    {
        _wheel.Reset(TimerProgress.None, 0, 24 * Hour);
        _wheel.Add(0, 48 * Hour);
        _wheel.Add(1, 24 * Hour);
        _wheel.TakeDue(24 * Hour, out _);
        _wheel.Reset(_wheel.Delivered(24 * Hour, 1, 1), 0, 0);
        long[] dues = [48 * Hour, 24 * Hour, 2 * Hour, 1000];
        for (var offset = 0; offset < dues.Length; offset++) _wheel.Add(offset, dues[offset]);

        Assert.Equal([new(3, false)], _wheel.TakeDue(1000, out _));
        Assert.Equal([false, true, false, true], Covered(_wheel.Delivered(1000, 3, 1), dues));
    }

    [Fact(DisableParallelization = true)]
    public void A_million_messages_of_one_hour_take_less_than_64_MB()
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        _wheel.Reset(TimerProgress.None, 0, 0);
        for (var offset = 0; offset < 1_000_000; offset++) _wheel.Add(offset, (offset * 7919L % 3600) * 1000);
        var taken = GC.GetTotalMemory(forceFullCollection: true) - before;
        TestContext.Current.TestOutputHelper?.WriteLine($"{taken / 1e6:0.0} MB");
        Assert.InRange(taken, 1, 64_000_000);
        Assert.Equal(1_000_000, _wheel.Waiting);
    }

    [Fact]
    public void Only_the_nearest_hour_is_kept_and_the_next_one_is_found_again()
    {
        _wheel.Reset(TimerProgress.None, 0, 0);
        long[] dues = [2 * Hour, 1000, (2 * Hour) + 500, 9 * Hour];
        for (var offset = 0; offset < dues.Length; offset++) _wheel.Add(offset, dues[offset]);
        Assert.Equal((4L, 0L), (_wheel.Waiting, _wheel.Low));
        _wheel.TakeDue(1000, out _);
        _wheel.Delivered(1000, 1, 1);
        Assert.Equal(long.MaxValue, _wheel.NextDue);

        var now = Hour + (Hour / 2);
        Assert.True(_wheel.NeedsWindow(now));
        var before = _wheel.BeginWindow(now);
        Assert.Equal([true, false, true, true], dues.Select((due, offset) => _wheel.Revisit(offset, due, before)));
        _wheel.EndWindow(0);
        Assert.False(_wheel.NeedsWindow(now));
        Assert.Equal([new(0, false)], _wheel.TakeDue(3 * Hour, out _));
        _wheel.Delivered(2 * Hour, 0, 1);
        Assert.Equal([new(2, false)], _wheel.TakeDue(3 * Hour, out _));
        Assert.Equal(new TimerProgress((2 * Hour) + 500, 2, 4, 0), _wheel.Delivered((2 * Hour) + 500, 2, 1));
        Assert.Equal(1, _wheel.Waiting);
    }

    [Fact]
    public void What_is_put_back_comes_again()
    {
        _wheel.Reset(TimerProgress.None, 0, 0);
        for (var offset = 0; offset < 3; offset++) _wheel.Add(offset, 1000 | (offset == 1 ? 1 : 0));
        var taken = _wheel.TakeDue(1000, out var due);
        _wheel.Delivered(due, 0, 1);
        _wheel.PutBack(due, taken[1..]);
        Assert.Equal([new(1, true), new(2, false)], _wheel.TakeDue(1000, out _));
    }

    /// <summary>
    /// Seeded: whatever comes, in whatever pieces, with restarts in between, each message is delivered, once unless the last note was lost.
    /// </summary>
    [Fact]
    public void Random_times_and_restarts_lose_nothing()
    {
        var seed = Environment.TickCount;
        TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed}");
        var random = new Random(seed);
        for (var round = 0; round < 200; round++)
        {
            var queue = new List<long>();
            var delivered = new Dictionary<long, int>();
            var noted = TimerProgress.None;
            var wheel = new TimerWheel();
            wheel.Reset(noted, 0, 0);
            var lost = 0;
            for (long now = 0; now < 6 * Hour; now += random.Next(1, 400) * 1000L)
            {
                for (var i = random.Next(4); i > 0; i--)
                    queue.Add((now / 1000 * 1000) + (random.Next(1, 3) == 1 ? random.Next(1, 100) : random.Next(1, 20_000)) * 1000L);
                if (random.Next(10) == 0) queue.Add(Math.Max(0, (now / 1000) - random.Next(30)) * 1000L);
                if (random.Next(20) == 0) wheel.Reset(noted, 0, now);
                while (wheel.Next < queue.Count) wheel.Add(wheel.Next, queue[(int)wheel.Next]);
                if (wheel.NeedsWindow(now)) OpenWindow(wheel, queue, now);
                while (wheel.TakeDue(now, out var due) is { Count: > 0 } taken)
                {
                    foreach (var message in taken) delivered[message.Offset] = delivered.GetValueOrDefault(message.Offset) + 1;
                    var progress = wheel.Delivered(due, taken[^1].Offset, taken.Count);
                    if (random.Next(50) == 0) lost += taken.Count;
                    else noted = progress;
                }
            }

            wheel.Reset(noted, 0, 20 * Hour);
            while (wheel.Next < queue.Count) wheel.Add(wheel.Next, queue[(int)wheel.Next]);
            while (wheel.TakeDue(20 * Hour, out _) is { Count: > 0 } taken)
            {
                foreach (var message in taken) delivered[message.Offset] = delivered.GetValueOrDefault(message.Offset) + 1;
            }

            Assert.Equal(queue.Count, delivered.Count);
            Assert.True(
                delivered.Values.Sum() - queue.Count <= lost,
                $"{delivered.Values.Sum() - queue.Count} came twice, at most {lost} may"
            );
        }
    }

    /// <summary>Which entries of the queue a broker that reads this progress from the log takes as delivered.</summary>
    private static IEnumerable<bool> Covered(TimerProgress progress, params long[] dues) =>
        dues.Select((due, offset) => TimerProgress.Decode(progress.Encode())!.Value.Covers(due, offset));

    private static void OpenWindow(TimerWheel wheel, List<long> queue, long now)
    {
        var before = wheel.BeginWindow(now);
        var low = wheel.Next;
        for (var at = wheel.Low; at < wheel.Next; at++)
        {
            if (wheel.Revisit(at, queue[(int)at], before)) low = Math.Min(low, at);
        }

        wheel.EndWindow(low);
    }
}
