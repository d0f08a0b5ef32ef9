using System.Diagnostics;
using System.Net;
using RocketAspire.Client;

namespace RocketAspire.Testing.Chaos;

/// <summary>Repeats the sends and calls of one run's test, until they succeed or it is clear that they won't.</summary>
/// <param name="suspect">The call that has kept failing in the run that this one checks; null in other runs.</param>
internal sealed class Repetition(Settling settling, RocketMQChaosOptions options, bool hasFaults, string? suspect)
{
    // A slow service gets these attempts even if they take longer than its time to recover.
    private const int MinFailures = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The call that kept failing although no fault was under way; null when there was none.</summary>
    public string? FailingCall { get; private set; }

    /// <summary>Repeats a send of the test. Its failures say nothing about a service, so only the run's timeout ends it.</summary>
    public Task SendAsync(string what, Func<Task<bool>> attempt) => RunAsync(what, attempt, TimeSpan.MaxValue, isLimit: false);

    /// <summary>Repeats a call that returns false or meets a fault. Without faults, each exception ends it at once.</summary>
    public Task CallAsync(string what, Func<Task<bool>> attempt) => what == suspect
        // A verdict takes about ten further runs, and the first one has shown that waiting doesn't help this call.
        ? RunAsync(what, attempt, options.RecoveryTime / 10, isLimit: true)
        : RunAsync(what, attempt, options.RecoveryTime, isLimit: options.RecoveryLimit is not null);

    private static bool MayComeFromFault(Exception? e) =>
        e is RocketMQException or RocketMQTestServerException
            or HttpRequestException { StatusCode: null or >= HttpStatusCode.InternalServerError }
        || (e is not null && (CommitFailure.IsInjected(e) || MayComeFromFault(e.InnerException)));

    /// <param name="isLimit">False: the end of the recovery time only causes a warning, because a circuit breaker may need longer.</param>
    private async Task RunAsync(string what, Func<Task<bool>> attempt, TimeSpan recoveryTime, bool isLimit)
    {
        var started = Stopwatch.GetTimestamp();
        var (calmSince, failures, hasWarned) = (started, 0, false);
        while (true)
        {
            var (isDone, failure) = await TryAsync(attempt).ConfigureAwait(false);
            if (isDone) return;
            await settling.ThrowIfBrokenAsync().ConfigureAwait(false);
            failures = failure is null || settling.IsRestarting ? 0 : failures + 1;
            if (failures <= 1) calmSince = Stopwatch.GetTimestamp();
            var keepsFailing = failures >= MinFailures && Stopwatch.GetElapsedTime(calmSince) > recoveryTime;
            var isOverdue = Stopwatch.GetElapsedTime(started) > options.Timeout;
            if (keepsFailing && (isLimit || isOverdue))
            {
                FailingCall = what;
                var (limit, option) = options.RecoveryLimit is { } own ? (own, "RecoveryTime") : (options.Timeout, "Timeout");
                throw new TimeoutException(
                    $"Repeated {what} in vain, although all instances and brokers run. {failure!.Message}{Environment.NewLine}"
                    + $"If the service needs more than {limit.TotalSeconds:0.###} s to recover, raise {option}.",
                    failure);
            }

            if (keepsFailing && !hasWarned)
            {
                hasWarned = true;
                options.Warn($"The run has repeated {what} for {recoveryTime.TotalSeconds:0.###} s, although all instances and brokers "
                    + $"run. It goes on until its Timeout; set RecoveryTime to fail sooner. {failure!.Message}");
            }

            if (isOverdue)
            {
                throw new TimeoutException(
                    $"Repeated {what} for {options.Timeout.TotalSeconds:0.###} s in vain. {failure?.Message}", failure);
            }

            await Task.Delay(failures < MinFailures ? Pause : LongestPause, options.CancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<(bool IsDone, Exception? Failure)> TryAsync(Func<Task<bool>> attempt)
    {
        try
        {
            return (await attempt().ConfigureAwait(false), null);
        }
        catch (Exception e) when (hasFaults && MayComeFromFault(e))
        {
            return (false, e);
        }
    }
}
