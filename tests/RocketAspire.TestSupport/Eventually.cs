namespace RocketAspire.TestSupport;

/// <summary>Waits for what must happen soon, instead of sleeping for how long it might take.</summary>
public static class Eventually
{
    /// <summary>Far more than anything needs on a quiet machine, little enough to notice on a busy one.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    /// <summary>The longest that a test holds up the product, so that a test that fails meanwhile can still stop its server.</summary>
    public static readonly TimeSpan LongestHold = TimeSpan.FromMinutes(2);

    /// <param name="condition">Asked every few milliseconds; less often in a long wait, since questions take processor time.</param>
    /// <param name="limit">Longest wait on the <see cref="TestClock"/>; <see cref="Limit"/> when not given.</param>
    /// <exception cref="TimeoutException">It didn't happen; the message says what.</exception>
    public static Task TrueAsync(string what, Func<bool> condition, TimeSpan? limit = null) =>
        TrueAsync(what, () => Task.FromResult(condition()), limit);

    /// <inheritdoc cref="TrueAsync(string, Func{bool}, TimeSpan?)"/>
    public static async Task TrueAsync(string what, Func<Task<bool>> condition, TimeSpan? limit = null)
    {
        var clock = TestClock.Current;
        var began = clock.GetTimestamp();
        while (!await condition())
        {
            var waited = clock.GetElapsedTime(began);
            if (waited > (limit ?? Limit)) throw new TimeoutException($"waited {waited.TotalSeconds:0.0} s in vain for: {what}");
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(waited.TotalMilliseconds / 20, 5, 50)), clock);
        }
    }
}
