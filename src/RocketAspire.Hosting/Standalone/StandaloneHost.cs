using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Telemetry;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Standalone;

/// <summary>Starts what only an AppHost for clusters needs. A user's application gets none of it.</summary>
internal static class StandaloneHost
{
    private const string ControlPlaneLost = "Aspire's control plane (dcp) has ended, and the nodes with it; start the AppHost again";

    /// <summary>The user needs the dashboard to examine a cluster that takes longer.</summary>
    private static readonly TimeSpan LongestDashboardDelay = TimeSpan.FromSeconds(4);

    /// <summary>A living control plane reports the end of a node within this time.</summary>
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(2);

    /// <param name="allEndedUnreported">Whether all processes that the control plane shows as running have ended.</param>
    public static void Start(IDistributedApplicationBuilder app, IServiceProvider services, Func<bool> allEndedUnreported)
    {
        var kind = HostKinds.Of(app);
        if (kind == HostKind.Application) return;
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(DelayDashboardAsync);
        if (kind != HostKind.Cluster || !SystemProcesses.Current.HasShell) return;
        HostTask.Start(services, "the control plane's watch", stopping => WatchControlPlaneAsync(allEndedUnreported, stopping));
    }

    /// <summary>Starts Aspire's dashboard after the nodes. Both at once make the cluster ready a second later on two cores.</summary>
    private static async Task DelayDashboardAsync(BeforeResourceStartedEvent e, CancellationToken cancellationToken)
    {
        if (e.Resource.Name != DashboardEndpoint.ResourceName) return;
        var notifications = e.Services.GetRequiredService<ResourceNotificationService>();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LongestDashboardDelay);
        Task ready = Task.WhenAll(
            from cluster in e.Services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<RocketMQClusterResource>()
            select notifications.WaitForResourceAsync(
                cluster.Name, static c => c.Snapshot.HealthStatus is HealthStatus.Healthy, limit.Token));
        await ready.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Ends the AppHost when the control plane was killed. Aspire's monitors end the nodes, which still show as running.</summary>
    private static async Task WatchControlPlaneAsync(Func<bool> allEndedUnreported, CancellationToken stopping)
    {
        var wasLost = false;
        while (true)
        {
            await Task.Delay(WatchInterval, stopping).ConfigureAwait(false);
            var isLost = allEndedUnreported();
            // An orderly stop would wait half a minute for the control plane.
            if (isLost && wasLost) throw EndOfHost.With(RocketMQSettingException.OfMachine(ControlPlaneLost));
            wasLost = isLost;
        }
    }
}
