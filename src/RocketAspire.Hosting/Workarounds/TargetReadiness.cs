using System.Diagnostics;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Decides when <c>WaitFor</c> of a cluster, a topic or a group ends: when the target can be used and its ready handlers have run, or when
/// one of them has failed.
/// </summary>
internal sealed class TargetReadiness(RocketMQClusterResource cluster, IResource target, IServiceProvider services, Action changed)
{
    /// <summary>The time that Aspire gets to raise the ready event after a check that found the target healthy.</summary>
    private static readonly TimeSpan EventDelay = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AfterFailure = TimeSpan.FromMilliseconds(500);

    private readonly ResourceNotificationService _notifications = services.GetRequiredService<ResourceNotificationService>();
    private volatile Task? _outcome;
    private volatile bool _wasRaised;
    private long? _degradedSince;

    private bool HasSucceeded => _outcome is { IsCompletedSuccessfully: true };

    /// <summary>Call it before the other handlers of the target's ready event.</summary>
    public void NoteEvent() => _wasRaised = true;

    /// <summary>The target has ended. Unless its handlers have succeeded, services wait for those of its next start.</summary>
    public void NoteEnd()
    {
        if (!HasSucceeded) (_outcome, _wasRaised, _degradedSince) = (null, false, null);
    }

    public void ThrowIfFailed() => _outcome?.GetAwaiter().GetResult();

    public void Start() => HostTask.Start(services, $"the wait for {target.Name}", async stopping =>
    {
        Exception? known = null;
        while (!HasSucceeded)
        {
            var handlers = _notifications.WaitForResourceHealthyAsync(target.Name, WaitBehavior.WaitOnResourceUnavailable, stopping);
            // Aspire keeps the failure of a handler until the handlers of the next start have ended.
            known = await ObserveAsync(handlers, known, stopping).ConfigureAwait(false);
            await Task.Delay(AfterFailure, stopping).ConfigureAwait(false);
        }
    });

    /// <param name="shown">The snapshot of the target, which runs.</param>
    public bool EndsWaits(CustomResourceSnapshot shown)
    {
        var isUsable = shown.HealthReports.Length > 0 && shown.HealthReports.All(AllowsUse);
        if (_outcome is { } outcome) return outcome.IsFaulted || isUsable;

        var isDegraded = isUsable && cluster.HealthChecks.StatusOf(cluster) == HealthStatus.Degraded;
        if (isDegraded) RaiseOverdueEvent();
        else _degradedSince = null;
        return false;
    }

    private bool AllowsUse(HealthReportSnapshot report)
    {
        if (cluster.HealthChecks.Find(report.Name) is not { } own) return report.Status == HealthStatus.Healthy;
        return own.Read().Status != HealthStatus.Unhealthy;
    }

    /// <summary>Aspire raises no ready event while a node is missing, also when that was lost just before the first check.</summary>
    private void RaiseOverdueEvent()
    {
        _degradedSince ??= Stopwatch.GetTimestamp();
        var isOverdue = Stopwatch.GetElapsedTime(_degradedSince.Value) >= EventDelay;
        if (_wasRaised || !isOverdue) return;

        NoteEvent();
        var eventing = services.GetRequiredService<IDistributedApplicationEventing>();
        HostTask.Start(services, $"the ready event of {target.Name}", stopping =>
            ObserveAsync(eventing.PublishAsync(new ResourceReadyEvent(target, services), stopping), null, stopping));
    }

    /// <param name="known">A failure that is no news.</param>
    /// <returns>The failure of a handler; null without one.</returns>
    private async Task<Exception?> ObserveAsync(Task handlers, Exception? known, CancellationToken stopping)
    {
        try
        {
            await handlers.ConfigureAwait(false);
            _outcome = Task.CompletedTask;
            return null;
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            // The end of the target cancels its handlers.
            var runs = _notifications.TryGetCurrentState(target.Name, out var now) && now.Snapshot.IsRunning;
            if (e == known || !runs || HasSucceeded) return e;
            var line = $"a ready handler of {target.Name} failed; restart {cluster.Name} to run it again: {e.Message}";
            _outcome = Task.FromException(new DistributedApplicationException(line, e));
            cluster.Notices.Warn(line);
            return e;
        }
        finally
        {
            changed();
        }
    }
}
