namespace RocketAspire.Remoting;

/// <summary>Counts requests in work and their bytes; the one reader waits here while there are too many.</summary>
internal sealed class InFlightGate(int maxCount, long maxBytes)
{
    private readonly Lock _gate = new();
    private int _count;
    private long _bytes;
    private TaskCompletionSource? _waiter;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Without the lock: only the reader adds to both numbers, so it never misses that they are too large.</summary>
    public bool IsFull => Count >= maxCount || Volatile.Read(ref _bytes) > maxBytes;

    public void Enter(int bytes)
    {
        lock (_gate)
        {
            _count++;
            _bytes += bytes;
        }
    }

    public void Leave(int bytes)
    {
        TaskCompletionSource? wake = null;
        lock (_gate)
        {
            _count--;
            _bytes -= bytes;
            if (_waiter is not null && !IsFull) (wake, _waiter) = (_waiter, null);
        }

        wake?.TrySetResult();
    }

    public Task WaitAsync()
    {
        lock (_gate)
        {
            if (!IsFull) return Task.CompletedTask;
            _waiter ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _waiter.Task;
        }
    }
}
