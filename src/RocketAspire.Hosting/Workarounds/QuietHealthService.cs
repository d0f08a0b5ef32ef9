using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Runs the clusters' health checks, and passes all others to .NET's service. That service logs each result that isn't healthy, for each
/// node, topic and group, although the reporter has named the problem. A log filter would silence the user's checks too.
/// </summary>
internal sealed class QuietHealthService(
    HealthCheckService others, IOptions<HealthCheckServiceOptions> options, IEnumerable<OwnHealthChecks> clusters) : HealthCheckService
{
    public static void AddTo(IServiceCollection services, OwnHealthChecks cluster)
    {
        services.AddSingleton(cluster);
        var registered = services.LastOrDefault(static one => one.ServiceType == typeof(HealthCheckService) && !one.IsKeyedService);
        // An earlier cluster or the user may have replaced .NET's service.
        if (registered?.ImplementationType is not { } type || type.Assembly != typeof(HealthCheckService).Assembly) return;
        services[services.IndexOf(registered)] = ServiceDescriptor.Singleton<HealthCheckService>(provider => new QuietHealthService(
            (HealthCheckService)ActivatorUtilities.CreateInstance(provider, type),
            provider.GetRequiredService<IOptions<HealthCheckServiceOptions>>(),
            provider.GetServices<OwnHealthChecks>()));
    }

    public override async Task<HealthReport> CheckHealthAsync(
        Func<HealthCheckRegistration, bool>? predicate, CancellationToken cancellationToken = default)
    {
        var since = Stopwatch.GetTimestamp();
        var wanted = options.Value.Registrations.Where(predicate ?? (static _ => true)).ToHashSet();
        var own = wanted.Where(registration => CheckOf(registration) is not null).ToList();
        wanted.ExceptWith(own);
        var checking = Task.WhenAll(own.Select(registration => CheckAsync(registration, cancellationToken)));
        var report = await others.CheckHealthAsync(wanted.Contains, cancellationToken).ConfigureAwait(false);
        var entries = report.Entries.Concat(await checking.ConfigureAwait(false));
        return new(entries.ToDictionary(StringComparer.OrdinalIgnoreCase), Stopwatch.GetElapsedTime(since));
    }

    private CurrentHealth? CheckOf(HealthCheckRegistration registration) =>
        clusters.Select(cluster => cluster.Find(registration.Name)).FirstOrDefault(static check => check is not null);

    private async Task<KeyValuePair<string, HealthReportEntry>> CheckAsync(HealthCheckRegistration registration, CancellationToken token)
    {
        var since = Stopwatch.GetTimestamp();
        HealthCheckResult result;
        try
        {
            result = await CheckOf(registration)!.CheckHealthAsync(new() { Registration = registration }, token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            result = new(registration.FailureStatus, e.Message, e);
        }

        var took = Stopwatch.GetElapsedTime(since);
        return new(registration.Name, new(result.Status, result.Description, took, result.Exception, result.Data, registration.Tags));
    }
}
