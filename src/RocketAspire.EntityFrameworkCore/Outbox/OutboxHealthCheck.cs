using System.Globalization;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Reads the backlog anew for each check. A backlog is only degraded, because the service can still take requests.</summary>
internal sealed class OutboxHealthCheck(OutboxTarget target) : IHealthCheck
{
    /// <summary>Lets tools find the checks of all outboxes, and read their data, without a reference to this package.</summary>
    public const string Tag = "rocketmq-outbox";

    // Half of the check's timeout, after which the health check service would report Unhealthy.
    private static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(5);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        using var timeout = new CancellationTokenSource(CountTimeout, target.Time);
        using var counting = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var isReadable = false;
        try
        {
            await target.Store.CheckTablesAsync(cancellationToken).ConfigureAwait(false);
            isReadable = true;
            var status = await target.Store.GetStatusAsync(counting.Token).ConfigureAwait(false);
            var data = new Dictionary<string, object>
            {
                ["pending"] = status.Pending,
                ["failed"] = status.Failed,
                ["refused"] = status.Refused,
                ["oldestAgeSeconds"] = status.OldestAge.TotalSeconds,
            };
            var text = string.Create(
                CultureInfo.InvariantCulture,
                $"{target} has {status.Pending} unsent messages, the oldest for {status.OldestAge.TotalSeconds:0} s");
            if (status.Failed > 0 && await target.Store.GetFailuresAsync(1, counting.Token).ConfigureAwait(false) is [var first])
            {
                return HealthCheckResult.Degraded(
                    $"{text}. {status.Failed} failed, the first in row {first.Id} for {first.Topic}: {first.Error}", data: data);
            }

            return new(status.OldestAge > target.Settings.DegradedAfter ? HealthStatus.Degraded : HealthStatus.Healthy, text, data: data);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var reason = timeout.IsCancellationRequested ? "its backlog is too large, or the database is too slow" : e.Message;
            return isReadable
                ? HealthCheckResult.Degraded($"{target} can't be counted: {reason}", e)
                : new(context.Registration.FailureStatus, $"{target} can't be read: {e.Message}", e);
        }
    }
}
