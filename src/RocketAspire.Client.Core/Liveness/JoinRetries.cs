using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Liveness;

/// <summary>Repeats a hosted consumer's attempt to join its group, because an application may start before its cluster.</summary>
internal static class JoinRetries
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    /// <param name="retries">Receives each failure. False: the failure ends the attempts.</param>
    public static async Task<T> RunAsync<T>(
        string group, Func<ValueTask<T>> join, Func<Exception, bool> retries, TimeProvider time, ILogger logger,
        CancellationToken cancellationToken)
    {
        var (failures, work) = (new FailureLog(time, logger), $"joining group {group}");
        for (var pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            try
            {
                var member = await join().ConfigureAwait(false);
                failures.Ended(work);
                return member;
            }
            catch (Exception e) when (retries(e))
            {
                failures.Warn(work, e);
                await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
