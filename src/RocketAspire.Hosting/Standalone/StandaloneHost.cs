using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Settings;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Standalone;

/// <summary>Starts what only an AppHost for clusters needs. A user's application gets none of it.</summary>
internal static class StandaloneHost
{
    /// <param name="allEndedUnreported">Whether all processes that the control plane shows as running have ended.</param>
    public static void Start(IDistributedApplicationBuilder app, IServiceProvider services, Func<bool> allEndedUnreported)
    {
        var kind = HostKinds.Of(app);
        if (kind == HostKind.Application) return;
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(DashboardDelay.WaitAsync);
        if (kind != HostKind.Cluster || !SystemProcesses.Current.HasShell) return;
        HostTask.Start(services, "the control plane's watch", stopping => ControlPlaneWatch.RunAsync(allEndedUnreported, stopping));
    }
}
