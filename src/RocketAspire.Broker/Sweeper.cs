namespace RocketAspire.Broker;

/// <summary>Runs a sweep at an interval while its owner has work. Without work it has no timer that could wake an idle broker.</summary>
/// <remarks>
/// The owner calls <see cref="Wake"/> after it has added work. No call gets lost: a tick gives up its claim on the timer before it looks
/// for work, so either the tick sees the work, or the call sets the timer.
/// </remarks>
internal sealed class Sweeper : IAsyncDisposable
{
    private readonly TimeSpan _interval;
    private readonly Func<bool> _hasWork;
    private readonly Action _sweep;
    private readonly ITimer _timer;
    private int _isSet;

    public Sweeper(TimeSpan interval, Func<bool> hasWork, Action sweep, TimeProvider time)
    {
        (_interval, _hasWork, _sweep) = (interval, hasWork, sweep);
        _timer = time.CreateTimer(static sweeper => ((Sweeper)sweeper!).Tick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>A sweep follows within one interval. It may be called under the owner's lock.</summary>
    public void Wake()
    {
        if (Interlocked.Exchange(ref _isSet, 1) == 0) _timer.Change(_interval, Timeout.InfiniteTimeSpan);
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void Tick()
    {
        Interlocked.Exchange(ref _isSet, 0);
        if (_hasWork()) Wake();
        _sweep();
    }
}
