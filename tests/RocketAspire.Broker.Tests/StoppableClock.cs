using System.Diagnostics;

namespace RocketAspire.Broker.Tests;

/// <summary>The system's clock, which a test stops so that a short delay does not end between two of its requests.</summary>
internal sealed class StoppableClock : TimeProvider
{
    private readonly DateTimeOffset _start = System.GetUtcNow();
    private readonly Stopwatch _elapsed = Stopwatch.StartNew();

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp()
    {
        lock (_elapsed) return _elapsed.Elapsed.Ticks;
    }

    public override DateTimeOffset GetUtcNow() => _start.AddTicks(GetTimestamp());

    public void Stop()
    {
        lock (_elapsed) _elapsed.Stop();
    }

    public void Resume()
    {
        lock (_elapsed) _elapsed.Start();
    }
}
