namespace RocketAspire.Hosting.Readiness;

/// <summary>Lets periodic work begin at the same moments, because waking an idle AppHost costs more than most of that work.</summary>
internal static class Beat
{
    /// <summary>The pause until the next multiple of the interval, on the clock that the system's timers use.</summary>
    public static TimeSpan Next(TimeSpan interval) => Next(interval, TimeSpan.FromMilliseconds(Environment.TickCount64));

    /// <summary>Above zero, and never longer than the interval.</summary>
    public static TimeSpan Next(TimeSpan interval, TimeSpan now) => interval - TimeSpan.FromTicks(now.Ticks % interval.Ticks);
}
