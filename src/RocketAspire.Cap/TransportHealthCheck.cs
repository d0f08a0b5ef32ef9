using DotNetCore.CAP.Internal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Cap;

/// <summary>
/// The client's health check for CAP's producer and consumers. An application without subscribers is at worst degraded, because CAP stores
/// its events and sends them later.
/// </summary>
internal sealed class TransportHealthCheck(
    SharedProducer shared, MethodMatcherCache subscribers, RocketMQConsumerClientFactory clients, IOptions<RocketMQCapOptions> options)
    : IHealthCheck
{
    private const string Name = "RocketMQ.CAP";

    public static void Register(IServiceCollection services)
    {
        services.AddHealthChecks();
        services.AddSingleton<TransportHealthCheck>();
        services.AddOptions<HealthCheckServiceOptions>().Configure<IOptions<RocketMQCapOptions>>(static (health, transport) =>
        {
            if (!transport.Value.DisableHealthChecks && health.Registrations.All(static check => check.Name != Name))
                health.Registrations.Add(new(Name, static provider => provider.GetRequiredService<TransportHealthCheck>(), null, null));
        });
    }

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var producer = await shared.GetAsync().ConfigureAwait(false);
        var groups = subscribers.GetCandidatesMethodsOfGroupNameGrouped()
            .SelectMany(group => group.Value.Select(one => options.Value.GroupName(group.Key, options.Value.TopicName(one.TopicName))))
            .ToList();
        var result = await RocketMQHealthCheck
            .CheckAsync(() => producer.Client, Current, context.Registration.FailureStatus, cancellationToken).ConfigureAwait(false);
        return groups.Count == 0 && result.Status == HealthStatus.Unhealthy
            ? HealthCheckResult.Degraded(result.Description, result.Exception)
            : result;

        RocketMQHealthCheck.Members Current()
        {
            var running = clients.All;
            var joined = running.SelectMany(static client => client.Joined).ToList();
            var joining = groups.Except(joined.Select(static one => one.Group))
                .Select(group => (group, running.Select(client => client.JoinFailureOf(group)).OfType<Exception>().FirstOrDefault()));
            return new([.. joining], [.. joined.Select(static one => one.Consumer)], [], [producer]);
        }
    }
}
