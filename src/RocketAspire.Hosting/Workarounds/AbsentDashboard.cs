using System.Net.NetworkInformation;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Aspire gives each service the dashboard's address for telemetry, even when the dashboard is disabled, as in tests. A service then needs
/// about 10 s to stop, because Aspire also tells it to retry a failed export. The address stays, since a service may depend on it.
/// </summary>
internal static class AbsentDashboard
{
    private const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string RetryVariable = "OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY";

    /// <summary>Call it when the model is complete, so that these callbacks see what the AppHost's own ones have set.</summary>
    public static void StopRetries(DistributedApplicationModel model, IServiceProvider services)
    {
        if (!services.GetRequiredService<DistributedApplicationOptions>().DisableDashboard) return;
        if (!string.IsNullOrWhiteSpace(services.GetRequiredService<IConfiguration>()[EndpointVariable])) return;
        foreach (var resource in model.Resources.Where(static one => one.HasAnnotationOfType<OtlpExporterAnnotation>()))
        {
            resource.Annotations.Add(new EnvironmentCallbackAnnotation(context =>
            {
                // Aspire sets a HostUrl, and a collector of the user is a text or an endpoint.
                if (context.EnvironmentVariables.GetValueOrDefault(EndpointVariable) is HostUrl url && IsUnserved(url, model))
                    context.EnvironmentVariables.Remove(RetryVariable);
            }));
        }
    }

    /// <summary>The dashboard's settings may name a collector instead: on another machine, in the model, or already listening.</summary>
    private static bool IsUnserved(HostUrl url, DistributedApplicationModel model)
    {
        if (!Uri.TryCreate(url.Url, UriKind.Absolute, out var address) || !address.IsLoopback) return false;
        var endpoints = model.Resources.SelectMany(static resource => resource.Annotations.OfType<EndpointAnnotation>());
        return !endpoints.Any(endpoint => endpoint.Port == address.Port) && !MayHaveListener(address.Port);
    }

    private static bool MayHaveListener(int port)
    {
        try
        {
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);
        }
        catch (NetworkInformationException)
        {
            return true;
        }
    }
}
