using System.Collections.Concurrent;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// The health checks of a cluster, its nodes, topics and groups. Aspire runs a check rarely, so display and waits read these directly.
/// </summary>
internal sealed class OwnHealthChecks
{
    private readonly ConcurrentDictionary<string, CurrentHealth> _checks = new(StringComparer.Ordinal);

    public static string KeyOf(IResource resource) => resource.Name + "_ready";

    /// <summary>Null for a check that the AppHost has added.</summary>
    public CurrentHealth? Find(string key) => _checks.GetValueOrDefault(key);

    /// <summary>Null until Aspire has asked for the checks.</summary>
    public HealthStatus? StatusOf(IResource resource) => Find(KeyOf(resource))?.Read().Status;

    public void Add(HealthCheckServiceOptions options, IResource resource, CurrentHealth check)
    {
        var key = KeyOf(resource);
        _checks[key] = check;
        options.Registrations.Add(new(key, check, failureStatus: null, ["rocketmq"]));
    }
}
