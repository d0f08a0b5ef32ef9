namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Tells the relay of this process about new work. It only saves time: the relay also polls.</summary>
internal sealed class RelaySignal
{
    private volatile TaskCompletionSource _set = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isForHeldRows;

    public void Set(bool forHeldRows = false)
    {
        if (forHeldRows) Volatile.Write(ref _isForHeldRows, 1);
        _set.TrySetResult();
    }

    /// <summary>Returns whether the signal was set. The relay reads the table afterwards, so it misses no signal in between.</summary>
    public bool Take()
    {
        if (!_set.Task.IsCompleted) return false;
        _set = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return true;
    }

    /// <summary>Returns whether an operator has retried or discarded a message.</summary>
    public bool TakeForHeldRows() => Interlocked.Exchange(ref _isForHeldRows, 0) == 1;

    /// <summary>Ends without an exception, also after the timeout or a cancellation.</summary>
    public async Task WaitAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken) =>
        await _set.Task.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
