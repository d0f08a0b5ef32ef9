using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Hosting.Telemetry;

/// <param name="Headers">The API key in the form of <c>OTEL_EXPORTER_OTLP_HEADERS</c>; null when the dashboard needs none.</param>
internal sealed record DashboardEndpoint(Uri Address, bool IsGrpc, string? Headers)
{
    public const string ResourceName = "aspire-dashboard";

    /// <summary>The extension that marks a certificate of <c>dotnet dev-certs</c>.</summary>
    private const string DeveloperCertificateOid = "1.3.6.1.4.1.311.84.1.1";

    public static bool Exists(IServiceProvider services) =>
        services.GetRequiredService<DistributedApplicationModel>().Resources.Any(static resource => resource.Name == ResourceName);

    /// <summary>Waits until the dashboard runs, and reads the variables that Aspire would give to a service.</summary>
    public static async Task<DashboardEndpoint> FindAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        await services.GetRequiredService<ResourceNotificationService>()
            .WaitForResourceAsync(ResourceName, KnownResourceStates.Running, cancellationToken).ConfigureAwait(false);
        var sender = new Sender();
        OtlpConfigurationExtensions.AddOtlpEnvironment(
            sender, services.GetRequiredService<IConfiguration>(), services.GetRequiredService<IHostEnvironment>());
        var context = new EnvironmentCallbackContext(
            services.GetRequiredService<DistributedApplicationExecutionContext>(), sender, cancellationToken: cancellationToken);
        foreach (var annotation in sender.Annotations.OfType<EnvironmentCallbackAnnotation>())
            await annotation.Callback(context).ConfigureAwait(false);

        var address = await ReadAsync("OTEL_EXPORTER_OTLP_ENDPOINT").ConfigureAwait(false);
        var protocol = await ReadAsync("OTEL_EXPORTER_OTLP_PROTOCOL").ConfigureAwait(false);
        var headers = await ReadAsync("OTEL_EXPORTER_OTLP_HEADERS").ConfigureAwait(false);
        return new(new(address!), protocol == "grpc", headers);

        ValueTask<string?> ReadAsync(string name)
        {
            var value = context.EnvironmentVariables.GetValueOrDefault(name);
            return value is IValueProvider provider ? provider.GetValueAsync(cancellationToken) : new(value as string);
        }
    }

    /// <summary>The dashboard runs on this machine, where a proxy of the environment wouldn't find it.</summary>
    public static HttpClient CreateClient()
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = static (_, certificate, _, errors) =>
            errors == SslPolicyErrors.None || (certificate is not null && IsUsersDeveloperCertificate(certificate));
        return new(handler) { Timeout = TimeSpan.FromSeconds(10) };
    }

    /// <summary>Aspire makes its services trust this certificate, but on Linux the AppHost's own process often doesn't.</summary>
    private static bool IsUsersDeveloperCertificate(X509Certificate certificate)
    {
        using var store = new X509Store(StoreName.My, StoreLocation.CurrentUser, OpenFlags.ReadOnly);
        return store.Certificates.Any(
            own => own.Extensions[DeveloperCertificateOid] is not null && own.RawData.SequenceEqual(certificate.GetRawCertData()));
    }

    /// <summary>Stands for the AppHost, and never joins the model.</summary>
    private sealed class Sender() : Resource("apphost"), IResourceWithEnvironment;
}
