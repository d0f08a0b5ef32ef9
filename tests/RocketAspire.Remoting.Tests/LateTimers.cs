namespace RocketAspire.Remoting.Tests;

/// <summary>Lets a test run a timer's callback after the timer's disposal, as the system does with one that was already due.</summary>
internal sealed class LateTimers : TimeProvider
{
    public List<Action> Callbacks { get; } = [];

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Callbacks.Add(() => callback(state));
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
