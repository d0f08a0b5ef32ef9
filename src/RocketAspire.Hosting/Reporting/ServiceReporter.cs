using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Prints a line when a .NET service becomes ready, and when it ends unexpectedly.</summary>
internal sealed class ServiceReporter(IServiceProvider services, ClusterView view)
{
    private readonly CancellationToken _stopping = HostTask.StoppingOf(services);

    // Aspire's last state of each service.
    private readonly Dictionary<IResource, string> _states = [];

    // A service is reported ready once per start, because its health changes often while a test injects faults.
    private readonly HashSet<IResource> _ready = [];

    public void Show(IResource service, CustomResourceSnapshot snapshot)
    {
        if (snapshot.State?.Text is not { Length: > 0 } state) return;
        var before = _states.GetValueOrDefault(service);
        _states[service] = state;
        if (state == KnownResourceStates.Running)
        {
            if (snapshot.HealthStatus == HealthStatus.Healthy) ShowReady(service, snapshot);
            return;
        }

        _ready.Remove(service);
        var wasStopped = before == KnownResourceStates.Stopping || _stopping.IsCancellationRequested;
        if (snapshot.HasEnded && state != before && !wasStopped) ShowEnd(service, state, snapshot.ExitCode);
    }

    private void ShowReady(IResource service, CustomResourceSnapshot snapshot)
    {
        var isNews = _ready.Add(service);
        if (!isNews) return;
        // A worker has no address.
        var addresses = string.Join(' ', snapshot.Urls.Where(static url => !url.IsInternal).Select(static url => url.Url));
        view.Line(addresses.Length == 0 ? $"{service.Name} is ready" : $"{service.Name} is ready: {addresses}");
    }

    private void ShowEnd(IResource service, string state, int? exitCode)
    {
        var line = $"{service.Name} ended: {state}";
        if (exitCode is not null) line += string.Create(CultureInfo.InvariantCulture, $" (code {exitCode})");
        if (exitCode is not (null or 0)) line += "; see its log in the dashboard";
        view.Line(line);
    }
}
