namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>The system's time, whose timestamps a test can move forward to end a long wait.</summary>
internal sealed class SkippingTime : TimeProvider
{
    private long _skipped;

    public override long GetTimestamp() => System.GetTimestamp() + Interlocked.Read(ref _skipped);

    /// <summary>A wait of an hour or more is skipped. The timeouts of requests are shorter.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime < TimeSpan.FromHours(1)) return System.CreateTimer(callback, state, dueTime, period);
        Skip(dueTime);
        return System.CreateTimer(callback, state, TimeSpan.Zero, period);
    }

    public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));
}
