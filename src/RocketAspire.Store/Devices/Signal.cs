namespace RocketAspire.Store.Devices;

/// <summary>Wakes one thread; signals given while it is awake are kept as one.</summary>
/// <remarks>Signalling a thread that is already signalled costs one volatile read. Under load, that is the usual case.</remarks>
internal sealed class Signal
{
    private readonly object _gate = new();
    private volatile bool _set;

    public void Set()
    {
        if (_set) return;
        lock (_gate)
        {
            _set = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>As the other, and also ends when this clock is ahead of the system's and shows the timeout first.</summary>
    public void Wait(int timeoutMs, TimeProvider time)
    {
        // The system's timers need the pool, and the threads that wait here must also run while it is starved.
        var needsTimer = !_set && time != TimeProvider.System && timeoutMs != Timeout.Infinite;
        using var timer = needsTimer ? time.CreateTimer(Wake, this, TimeSpan.FromMilliseconds(timeoutMs), Timeout.InfiniteTimeSpan) : null;
        Wait(timeoutMs);

        static void Wake(object? signal) => ((Signal)signal!).Set();
    }

    /// <summary>Waits for the signal and resets it. Returns false after the timeout.</summary>
    public bool Wait(int timeoutMs)
    {
        lock (_gate)
        {
            if (!_set) Monitor.Wait(_gate, timeoutMs);
            var was = _set;
            _set = false;
            return was;
        }
    }
}
