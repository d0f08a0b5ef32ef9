using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Reporting;

/// <summary>
/// Keeps the health that Aspire shows up to date. Aspire checks a healthy resource only every 30 s, and an unhealthy one after pauses of
/// up to 5 s. One caller uses it at a time.
/// </summary>
internal sealed class HealthDisplay(ResourceNotificationService notifications, ClusterReadiness readiness)
{
    /// <summary>Aspire lets at least one second pass between two checks.</summary>
    private static readonly TimeSpan BetweenChecks = TimeSpan.FromMilliseconds(1100);

    private readonly HashSet<IResource> _wereHealthy = [];
    private readonly Dictionary<IResource, long> _prompted = [];

    public async Task ShowAsync(IResource resource)
    {
        if (!notifications.TryGetCurrentState(resource.Name, out var current)) return;
        var shown = current.Snapshot;
        if (shown.HealthStatus == HealthStatus.Healthy && shown.HealthReports.Length > 0) _wereHealthy.Add(resource);
        else if (!NodeStates.IsRunning(shown)) _wereHealthy.Remove(resource);
        if (!shown.HealthReports.Any(report => Corrected(report) != report)) return;
        if (_wereHealthy.Contains(resource) || shown.HealthReports.Select(Corrected).Any(static r => r.Status < HealthStatus.Healthy))
        {
            await notifications
                .PublishUpdateAsync(resource, current.ResourceId, s => s.WithHealthReports([.. s.HealthReports.Select(Corrected)]))
                .ConfigureAwait(false);
        }
        else if (!_prompted.TryGetValue(resource, out var last) || Stopwatch.GetElapsedTime(last) > BetweenChecks)
        {
            // Only Aspire's own check raises the event that the resource is ready. A change of the state makes it check at once.
            _prompted[resource] = Stopwatch.GetTimestamp();
            await ChangeAsync(KnownResourceStates.Running, NodeStates.Checking).ConfigureAwait(false);
            await ChangeAsync(NodeStates.Checking, KnownResourceStates.Running).ConfigureAwait(false);
        }

        Task ChangeAsync(string from, string to) =>
            notifications.PublishUpdateAsync(resource, current.ResourceId, s => s.State?.Text == from ? s with { State = to } : s);
    }

    /// <summary>A report without a status belongs to a check that is under way.</summary>
    private HealthReportSnapshot Corrected(HealthReportSnapshot report) =>
        report.Status is not null && readiness.CheckOf(report.Name)?.Read() is { } now
            ? report with { Status = now.Status, Description = now.Description }
            : report;
}
