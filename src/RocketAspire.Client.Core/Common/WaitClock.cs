using System.Runtime.CompilerServices;

namespace RocketAspire.Client.Common;

/// <summary>
/// The clock for the waits of hosted services. It follows each step forward of the application's clock, and goes on in real time while
/// that clock stands still, as a test's fake clock does.
/// </summary>
internal sealed class WaitClock(TimeProvider application, TimeProvider system) : TimeProvider
{
    // Hosts that share a clock compare the retry times that they store.
    private static readonly ConditionalWeakTable<TimeProvider, WaitClock> Shared = [];

    private readonly Reading _date = new(system, () => application.GetUtcNow().UtcTicks);

    // A mock has no frequency.
    private readonly Reading _timestamp = new(system, () => application.TimestampFrequency is > 0 and var frequency
        ? (long)((Int128)application.GetTimestamp() * TimeSpan.TicksPerSecond / frequency)
        : 0);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <param name="application">Null: the application has registered no clock.</param>
    public static TimeProvider Of(TimeProvider? application) =>
        application is null || application == SystemClock.Current
            ? SystemClock.Current
            : Shared.GetValue(application, static clock => new(clock, SystemClock.Current));

    public override DateTimeOffset GetUtcNow() => new(_date.NextTicks(), TimeSpan.Zero);

    public override long GetTimestamp() => _timestamp.NextTicks();

    /// <exception cref="NotSupportedException">The timer has a period.</exception>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (period > TimeSpan.Zero) throw new NotSupportedException("this clock serves only delays and timeouts");
        var calls = 0;
        return new TimerPair(system.CreateTimer(Once, state, dueTime, period), application.CreateTimer(Once, state, dueTime, period));

        void Once(object? argument)
        {
            var isFirst = Interlocked.Increment(ref calls) == 1;
            if (isFirst) callback(argument);
        }
    }

    /// <summary>A value of the application's clock, plus the real time that this value has missed.</summary>
    private sealed class Reading(TimeProvider system, Func<long> readTicks)
    {
        private readonly Lock _gate = new();
        private (long Ticks, long EndedAt)? _last;
        private long _missedTicks;

        public long NextTicks()
        {
            // A fake clock runs its due timers when it is read, so the read stays outside the lock.
            var beganAt = system.GetTimestamp();
            var ticks = readTicks();
            lock (_gate)
            {
                if (_last is { } last)
                {
                    // Only the time between two reads counts, so that a clock that runs misses nothing.
                    if (beganAt <= last.EndedAt) return ticks + _missedTicks;
                    var realTicks = system.GetElapsedTime(last.EndedAt, beganAt).Ticks;
                    _missedTicks += Math.Max(0, realTicks - (ticks - last.Ticks));
                }

                _last = (ticks, system.GetTimestamp());
                return ticks + _missedTicks;
            }
        }
    }

    /// <param name="fake">A mock returns no timer.</param>
    private sealed class TimerPair(ITimer real, ITimer? fake) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            fake?.Change(dueTime, period);
            return real.Change(dueTime, period);
        }

        public void Dispose()
        {
            real.Dispose();
            fake?.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
