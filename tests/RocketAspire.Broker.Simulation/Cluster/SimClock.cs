using System.Diagnostics;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Faults;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation.Cluster;

/// <summary>The clock of all nodes. It moves only when a step lets time pass, or while an answer is late.</summary>
internal sealed class SimClock
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan Hang = TimeSpan.FromMinutes(1);

    private readonly ManualTimeProvider _timers = new();
    private readonly Lock _moving = new();
    private long _setBackMs;
    private long _highest;

    public SimClock() => Time = new ShiftedTimeProvider(_timers);

    public ShiftedTimeProvider Time { get; }

    public long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Milliseconds that count each jump forward and no jump back. No age that a broker computes exceeds their growth.</summary>
    public long Elapsed => Now + Volatile.Read(ref _setBackMs);

    /// <summary>Sets the wall clock; timers go on as before.</summary>
    public void Jump(TimeSpan by)
    {
        _highest = Math.Max(_highest, Now);
        if (by < TimeSpan.Zero) _setBackMs -= (long)by.TotalMilliseconds;
        Time.Offset += by;
    }

    /// <summary>How far the wall clock is behind the latest time that it has shown.</summary>
    public TimeSpan Behind => TimeSpan.FromMilliseconds(Math.Max(0, _highest - Now));

    public void Advance(TimeSpan by)
    {
        lock (_moving) _timers.Advance(by);
    }

    /// <summary>Waits for a node, which may itself wait for a timer: the longer it takes, the faster the clock runs.</summary>
    public async Task WaitAsync(Task task, string what)
    {
        var began = Stopwatch.GetTimestamp();
        for (var turn = 0; await Task.WhenAny(task, Task.Delay(1)) != task; turn++)
        {
            if (Stopwatch.GetElapsedTime(began) > Hang) throw new ViolationException(Rule.Recovers, $"{what} hangs");
            Advance(TimeSpan.FromMilliseconds(Math.Min(turn / 4, Tick.TotalMilliseconds)));
        }

        await task;
    }
}
