namespace RocketAspire.TestSupport.Load;

/// <summary>
/// The pauses of a test's senders. They are short while the test waits for messages, and long while it waits for nodes: fast senders
/// take the processor time that a node needs to start.
/// </summary>
public sealed class Pace
{
    private const int QuickMs = 5;
    private const int SlowMs = 200;

    /// <summary>The fault that follows a wait meets the full load.</summary>
    private const int AfterWaitMs = 400;

    /// <summary>Only ends a test that hangs. A node's start alone can take 20 s on a busy machine.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private long _fastUntil;

    /// <inheritdoc cref="Eventually.TrueAsync(string, Func{bool}, TimeSpan?)"/>
    public Task SpeedUpUntilAsync(string what, Func<bool> condition) => Eventually.TrueAsync(what, () =>
    {
        Volatile.Write(ref _fastUntil, Environment.TickCount64 + AfterWaitMs);
        return condition();
    }, Limit);

    public Task PauseAsync(bool wasAcknowledged) =>
        Task.Delay(wasAcknowledged && Environment.TickCount64 < Volatile.Read(ref _fastUntil) ? QuickMs : SlowMs);
}
