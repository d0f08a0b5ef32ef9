namespace RocketAspire.Client.Consuming;

/// <remarks>
/// It wakes one idle worker at a time, which wakes the next one if work is left. Slow handlers so get all workers, and quick ones don't pay
/// for waking workers that would find nothing.
/// </remarks>
internal sealed class ReadyQueues<TQueue>
    where TQueue : class, IDeliveryQueue
{
    private readonly Lock _gate = new();
    private readonly Queue<TQueue> _line = new();
    private readonly Stack<TaskCompletionSource> _idle = new();
    private bool _isWaking;
    private bool _isClosed;

    public void Add(TQueue queue)
    {
        lock (_gate)
        {
            _line.Enqueue(queue);
            WakeOne();
        }
    }

    /// <summary>Waits for the next queue; null when the line is closed.</summary>
    public async ValueTask<TQueue?> TakeAsync()
    {
        for (var wasWoken = false; ; wasWoken = true)
        {
            TaskCompletionSource woken;
            lock (_gate)
            {
                if (wasWoken) _isWaking = false;
                if (_isClosed) return null;
                if (_line.TryDequeue(out var queue))
                {
                    if (_line.Count > 0) WakeOne();
                    return queue;
                }

                _idle.Push(woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            }

            await woken.Task.ConfigureAwait(false);
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            while (_idle.TryPop(out var worker)) worker.SetResult();
        }
    }

    private void WakeOne()
    {
        if (_isWaking || !_idle.TryPop(out var worker)) return;
        _isWaking = true;
        worker.SetResult();
    }
}
