using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Client.Common;

namespace RocketAspire.Tool.Moving;

/// <summary>Repeats a request while its broker is away, long enough for an election.</summary>
internal static class Outages
{
    /// <summary>The limit is so many request timeouts: 16 seconds by default.</summary>
    private const int Timeouts = 8;

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <param name="attempt">Receives the failure of the attempt before; null for the first.</param>
    public static async Task<T> OutlastAsync<T>(RocketMQConnection connection, Func<Exception?, Task<T>> attempt, CancellationToken stop)
    {
        var limit = TimeSpan.FromTicks(Math.Min(Longest.Ticks, connection.Options.RequestTimeout.Ticks * Timeouts));
        Exception? last = null;
        for (var begin = Stopwatch.GetTimestamp(); ; await Task.Delay(Pause, stop))
        {
            try
            {
                return await attempt(last);
            }
            catch (Exception e) when (IsOutage(e) && Stopwatch.GetElapsedTime(begin) < limit)
            {
                last = e;
            }
        }
    }

    private static bool IsOutage(Exception e) => Failures.IsTransient(e)
        || e is RocketMQResponseException { Code: ResponseCode.SystemBusy or ResponseCode.ServiceNotAvailable };
}
