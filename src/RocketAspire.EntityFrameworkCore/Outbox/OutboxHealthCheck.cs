using System.Globalization;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Reads the backlog anew for each check. A backlog is only degraded, because the service can still take requests.</summary>
internal sealed class OutboxHealthCheck(OutboxTarget target) : IHealthCheck
{
    /// <summary>Lets tools find the checks of all outboxes, and read their data, without a reference to this package.</summary>
    public const string Tag = "rocketmq-outbox";

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            var status = await target.Store.GetStatusAsync(cancellationToken).ConfigureAwait(false);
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
            if (status.Failed > 0 && await target.Store.GetFailuresAsync(1, cancellationToken).ConfigureAwait(false) is [var first])
            {
                return HealthCheckResult.Degraded(
                    $"{text}. {status.Failed} failed, the first in row {first.Id} for {first.Topic}: {first.Error}", data: data);
            }

            return new(status.OldestAge > target.Settings.DegradedAfter ? HealthStatus.Degraded : HealthStatus.Healthy, text, data: data);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return new(context.Registration.FailureStatus, $"{target} can't be read: {e.Message}", e);
        }
    }
}
