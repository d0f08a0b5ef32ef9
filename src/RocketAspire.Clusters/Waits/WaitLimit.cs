using System.Diagnostics;

namespace RocketAspire.Clusters.Waits;

/// <summary>The time that a test's wait may take. It doesn't pass under a debugger, where a breakpoint holds a handler up.</summary>
internal sealed class WaitLimit(TimeSpan limit, Func<bool> isDebugged)
{
    private long _started = Stopwatch.GetTimestamp();

    public bool HasPassed()
    {
        if (!isDebugged()) return limit != Timeout.InfiniteTimeSpan && Stopwatch.GetElapsedTime(_started) >= limit;
        _started = Stopwatch.GetTimestamp();
        return false;
    }
}
