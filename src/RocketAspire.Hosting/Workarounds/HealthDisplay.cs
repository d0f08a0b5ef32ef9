using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Keeps the health that Aspire shows up to date. Aspire checks a healthy resource only every 30 s, and an unhealthy one after pauses of
/// up to 5 s. One caller uses it at a time.
/// </summary>
internal sealed class HealthDisplay(ResourceNotificationService notifications, OwnHealthChecks checks)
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
        else if (!shown.IsRunning) _wereHealthy.Remove(resource);

        var reports = shown.HealthReports.Select(Corrected).ToList();
        if (reports.SequenceEqual(shown.HealthReports)) return;

        // Only Aspire's own check raises the event that the resource is ready.
        var hasProblem = reports.Exists(static report => report.Status < HealthStatus.Healthy);
        var getsReady = !hasProblem && !_wereHealthy.Contains(resource);
        if (getsReady) await PromptCheckAsync(current).ConfigureAwait(false);
        else await PublishAsync(current, s => s.WithHealthReports([.. s.HealthReports.Select(Corrected)])).ConfigureAwait(false);
    }

    /// <summary>A change of the state makes Aspire check at once.</summary>
    private async Task PromptCheckAsync(ResourceEvent current)
    {
        var wasJustPrompted = _prompted.TryGetValue(current.Resource, out var last) && Stopwatch.GetElapsedTime(last) <= BetweenChecks;
        if (wasJustPrompted) return;
        _prompted[current.Resource] = Stopwatch.GetTimestamp();
        await PublishAsync(current, BeginCheck).ConfigureAwait(false);
        await PublishAsync(current, EndCheck).ConfigureAwait(false);

        static CustomResourceSnapshot BeginCheck(CustomResourceSnapshot shown) =>
            shown.State?.Text == KnownResourceStates.Running ? shown with { State = AddedStates.Checking } : shown;

        static CustomResourceSnapshot EndCheck(CustomResourceSnapshot shown) =>
            shown.State == AddedStates.Checking ? shown with { State = KnownResourceStates.Running } : shown;
    }

    private Task PublishAsync(ResourceEvent current, Func<CustomResourceSnapshot, CustomResourceSnapshot> change) =>
        notifications.PublishUpdateAsync(current.Resource, current.ResourceId, change);

    private HealthReportSnapshot Corrected(HealthReportSnapshot report)
    {
        var isUnderWay = report.Status is null;
        if (isUnderWay || checks.Find(report.Name) is not { } check) return report;
        var now = check.Read();
        return report with { Status = now.Status, Description = now.Description };
    }
}
