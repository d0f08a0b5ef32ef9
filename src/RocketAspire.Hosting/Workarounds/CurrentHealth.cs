using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// A health check that reads what background work has found. Aspire asks an unhealthy resource again only after growing pauses, so the
/// check waits for a resource that is starting: most are ready during the first check.
/// </summary>
/// <remarks>Only Aspire's own check raises the ready event, so a resource's first health must come from it.</remarks>
internal sealed class CurrentHealth(Func<HealthCheckResult> read, Func<bool> isStarting) : IHealthCheck
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    public HealthCheckResult Read() => read();

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var since = Stopwatch.GetTimestamp();
        while (isStarting() && Stopwatch.GetElapsedTime(since) < LongestWait)
            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        return read();
    }
}
