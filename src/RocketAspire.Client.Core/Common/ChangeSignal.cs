namespace RocketAspire.Client.Common;

/// <summary>Wakes all who wait for some state to change. Read <see cref="Next"/> before the state, so that no change is missed.</summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource _next = Create();

    public Task Next => Volatile.Read(ref _next).Task;

    public void Raise() => Interlocked.Exchange(ref _next, Create()).TrySetResult();

    public void Cancel() => Volatile.Read(ref _next).TrySetCanceled();

    private static TaskCompletionSource Create() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
