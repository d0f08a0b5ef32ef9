namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>The system's time, whose timestamps a test can move forward to end a long wait.</summary>
internal sealed class SkippingTime : TimeProvider
{
    private long _skipped;

    /// <summary>What a pause of at most a second skips. If that is not zero, the pause ends at once.</summary>
    public Func<TimeSpan> Step { get; set; } = static () => TimeSpan.Zero;

    public override long GetTimestamp() => System.GetTimestamp() + Interlocked.Read(ref _skipped);

    /// <summary>A wait of an hour or more is skipped. The timeouts of requests are shorter.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var isPause = dueTime > TimeSpan.Zero && dueTime <= TimeSpan.FromSeconds(1);
        var skipped = dueTime >= TimeSpan.FromHours(1) ? dueTime : isPause ? Step() : TimeSpan.Zero;
        if (skipped == TimeSpan.Zero) return System.CreateTimer(callback, state, dueTime, period);
        Skip(skipped);
        return System.CreateTimer(callback, state, TimeSpan.Zero, period);
    }

    public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));
}
