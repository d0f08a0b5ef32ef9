namespace RocketAspire.TestSupport;

/// <summary>
/// A clock that stands still until a test moves it; timers fire inside <see cref="Advance"/>, in order of their due times.
/// </summary>
/// <remarks>
/// Microsoft's FakeTimeProvider doesn't suit servers with threads of their own. Any thread that reads it may run its due timers, so its
/// Advance can return before they have fired. Its timers also see the end of a step instead of their due times.
/// </remarks>
public sealed class ManualTimeProvider(DateTimeOffset? start = null) : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly List<ManualTimer> _timers = [];
    private readonly DateTimeOffset _start = start ?? new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private TimeSpan _elapsed;

    // No timer is due earlier. A test's clock moves a thousand times a second, and most of its steps need no search.
    private TimeSpan _earliest = TimeSpan.MaxValue;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <summary>Whether a timer waits. One that another thread creates after the clock has moved is due that much later.</summary>
    public bool HasWaitingTimer
    {
        get
        {
            lock (_gate) return _timers.Exists(static timer => timer.Due != TimeSpan.MaxValue);
        }
    }

    public override long GetTimestamp()
    {
        lock (_gate) return _elapsed.Ticks;
    }

    public override DateTimeOffset GetUtcNow()
    {
        lock (_gate) return _start + _elapsed;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ManualTimer(this, callback, state);
        lock (_gate) _timers.Add(timer);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Moves the clock, stopping at each timer on the way.</summary>
    public void Advance(TimeSpan by)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        TimeSpan end;
        lock (_gate) end = _elapsed + by;
        while (TakeNext(end) is { } timer) timer.Fire();
        lock (_gate) _elapsed = end;
    }

    /// <summary>Moves the clock at once. Each due timer fires once, at the end.</summary>
    public void Jump(TimeSpan by)
    {
        lock (_gate) _elapsed += by;
        Advance(TimeSpan.Zero);
    }

    /// <summary>Moves the clock in steps. A periodic timer fires once per step, not millions of times while days pass.</summary>
    public void AdvanceInSteps(TimeSpan by, TimeSpan step)
    {
        for (; by > step; by -= step) Jump(step);
        Advance(by);
    }

    private ManualTimer? TakeNext(TimeSpan end)
    {
        lock (_gate)
        {
            if (end < _earliest) return null;
            ManualTimer? next = null;
            _earliest = TimeSpan.MaxValue;
            foreach (var timer in _timers)
            {
                if (timer.Due < _earliest) (next, _earliest) = (timer, timer.Due);
            }

            if (next is null || end < _earliest) return null;
            if (next.Due > _elapsed) _elapsed = next.Due;
            next.Due = next.Period > TimeSpan.Zero ? _elapsed + next.Period : TimeSpan.MaxValue;
            return next;
        }
    }

    private sealed class ManualTimer(ManualTimeProvider clock, TimerCallback callback, object? state) : ITimer
    {
        public TimeSpan Due { get; set; } = TimeSpan.MaxValue;

        public TimeSpan Period { get; private set; }

        public void Fire() => callback(state);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._gate)
            {
                Period = period;
                Due = dueTime < TimeSpan.Zero ? TimeSpan.MaxValue : clock._elapsed + dueTime;
                if (Due < clock._earliest) clock._earliest = Due;
                return clock._timers.Contains(this);
            }
        }

        public void Dispose()
        {
            lock (clock._gate) clock._timers.Remove(this);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
