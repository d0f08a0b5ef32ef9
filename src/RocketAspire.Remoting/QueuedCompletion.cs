using System.Threading.Tasks.Sources;

namespace RocketAspire.Remoting;

/// <summary>An outcome that one caller awaits once. The first outcome counts, and the caller continues on the thread pool.</summary>
/// <remarks>
/// Callers wait in the pool's common queue, as the flush of a connection does. So callers whose answers arrived together run before the
/// flush that the first of them asks for, and their next requests leave together. A task's continuation would wait in the queue of one
/// thread, and the flush would overtake it.
/// </remarks>
internal abstract class QueuedCompletion<T> : IValueTaskSource<T>, IThreadPoolWorkItem
{
    private ManualResetValueTaskSourceCore<bool> _continuation;
    private T? _result;
    private Exception? _failure;
    private int _isDecided;

    /// <summary>It has its outcome, though the caller may not have continued yet.</summary>
    public bool IsDecided => Volatile.Read(ref _isDecided) != 0;

    public ValueTask<T> Outcome => new(this, _continuation.Version);

    public void TrySetResult(T result) => Decide(result, null);

    public void TrySetException(Exception failure) => Decide(default, failure);

    /// <summary>Lets the token end the wait, until the registration is disposed of.</summary>
    public CancellationTokenRegistration CancelBy(CancellationToken cancellationToken) => cancellationToken.UnsafeRegister(
        static (self, token) => ((QueuedCompletion<T>)self!).TrySetException(new TaskCanceledException(Task.FromCanceled(token))), this);

    void IThreadPoolWorkItem.Execute()
    {
        if (_failure is null) _continuation.SetResult(true);
        else _continuation.SetException(_failure);
    }

    T IValueTaskSource<T>.GetResult(short token)
    {
        _continuation.GetResult(token);
        return _result!;
    }

    ValueTaskSourceStatus IValueTaskSource<T>.GetStatus(short token) => _continuation.GetStatus(token);

    void IValueTaskSource<T>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _continuation.OnCompleted(continuation, state, token, flags);

    private void Decide(T? result, Exception? failure)
    {
        if (Interlocked.Exchange(ref _isDecided, 1) != 0) return;
        (_result, _failure) = (result, failure);
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
