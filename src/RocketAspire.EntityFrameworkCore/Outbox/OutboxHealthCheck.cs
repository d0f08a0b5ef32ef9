using System.Globalization;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.EntityFrameworkCore.Tables;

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
        try
        {
            var isBlocked = target.UsesTables
                && await target.Contexts.RunAsync(db => SqlServerLocks.BlockReadersAsync(db, cancellationToken)).ConfigureAwait(false);
            if (!isBlocked)
            {
                await target.Store.CheckTablesAsync(cancellationToken).ConfigureAwait(false);
                return await CountAsync(cancellationToken).ConfigureAwait(false);
            }

            var backlog = await CountAsync(cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Degraded(
                $"each open transaction that has published blocks the relay: {SqlServerLocks.Remedy}; {backlog.Description}",
                backlog.Exception, backlog.Data);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return new(context.Registration.FailureStatus, $"{target} can't be read: {e.Message}", e);
        }
    }

    private async Task<HealthCheckResult> CountAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(CountTimeout, target.Time);
        using var counting = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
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
            return HealthCheckResult.Degraded($"{target} can't be counted: {reason}", e);
        }
    }
}
