using System.Diagnostics;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Waiting;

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
    private long? _usableSince;

    /// <summary>Fails when a ready handler of the target has failed. The gate's handler returns it, so Aspire fails the waits.</summary>
    public Task Outcome => _outcome ?? Task.CompletedTask;

    /// <summary>Call it before the other handlers of the target's ready event.</summary>
    public void NoteEvent() => _wasRaised = true;

    /// <summary>The target has ended, and its handlers run again after its next start.</summary>
    public void ForgetFailure()
    {
        if (Outcome.IsFaulted) _outcome = null;
    }

    public void Start() => HostTask.Start(services, $"the wait for {target.Name}", async stopping =>
    {
        Exception? known = null;
        while (_outcome is not { IsCompletedSuccessfully: true })
        {
            // Aspire keeps the failure of a handler until the handlers of the next start have ended.
            known = await ObserveAsync(
                _notifications.WaitForResourceHealthyAsync(target.Name, WaitBehavior.WaitOnResourceUnavailable, stopping), known, stopping)
                .ConfigureAwait(false);
            await Task.Delay(AfterFailure, stopping).ConfigureAwait(false);
        }
    });

    /// <param name="shown">The snapshot of the target, which runs.</param>
    public bool EndsWaits(CustomResourceSnapshot shown)
    {
        var readiness = ClusterReadiness.Of(cluster);
        var isUsable = shown.HealthReports.Length > 0 && shown.HealthReports.All(report => readiness.CheckOf(report.Name) is { } own
            ? own.Read().Status != HealthStatus.Unhealthy
            : report.Status == HealthStatus.Healthy);
        if (_outcome is { } outcome) return outcome.IsFaulted || isUsable;
        // Aspire raises no ready event while a node is missing, also when the cluster lost it just before the target's first check.
        _usableSince = isUsable && readiness.Health().Status == HealthStatus.Degraded ? _usableSince ?? Stopwatch.GetTimestamp() : null;
        if (_wasRaised || _usableSince is not { } since || Stopwatch.GetElapsedTime(since) < EventDelay) return false;
        NoteEvent();
        var eventing = services.GetRequiredService<IDistributedApplicationEventing>();
        HostTask.Start(services, $"the ready event of {target.Name}", stopping =>
            ObserveAsync(eventing.PublishAsync(new ResourceReadyEvent(target, services), stopping), null, stopping));
        return false;
    }

    /// <param name="known">A failure that is no news.</param>
    /// <returns>The failure of a handler; null without one.</returns>
    private async Task<Exception?> ObserveAsync(Task handlers, Exception? known, CancellationToken stopping)
    {
        try
        {
            await handlers.ConfigureAwait(false);
            if (target == cluster) await ProxyClients.WaitAsync(cluster, _notifications, stopping).ConfigureAwait(false);
            _outcome = Task.CompletedTask;
            return null;
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            var failure = new DistributedApplicationException($"a ready handler of {target.Name} failed: {e.Message}", e);
            // The end of the target cancels its handlers.
            if (e != known && _notifications.TryGetCurrentState(target.Name, out var now) && NodeStates.IsRunning(now.Snapshot))
                _outcome = Task.FromException(failure);
            return e;
        }
        finally
        {
            changed();
        }
    }
}
