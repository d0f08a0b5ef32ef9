namespace RocketAspire.Client.Common;

internal static class DelayedAction
{
    public static void Run(TimeProvider time, TimeSpan after, Action action) => _ = RunAsync(time, after, action);

    private static async Task RunAsync(TimeProvider time, TimeSpan after, Action action)
    {
        await Task.Delay(after, time).ConfigureAwait(false);
        action();
    }
}
