using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Telemetry;

namespace RocketAspire.Hosting.Standalone;

/// <summary>
/// Starts Aspire's dashboard after the nodes. Both at once compete for the processor, and on two cores the cluster is ready a second later.
/// </summary>
internal static class DashboardDelay
{
    /// <summary>The user needs the dashboard to examine a cluster that takes longer.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(4);

    public static async Task WaitAsync(BeforeResourceStartedEvent e, CancellationToken cancellationToken)
    {
        if (e.Resource.Name != DashboardEndpoint.ResourceName) return;
        var notifications = e.Services.GetRequiredService<ResourceNotificationService>();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LongestWait);
        Task ready = Task.WhenAll(
            from cluster in e.Services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<RocketMQClusterResource>()
            select notifications.WaitForResourceAsync(
                cluster.Name, static c => c.Snapshot.HealthStatus is HealthStatus.Healthy, limit.Token));
        await ready.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
