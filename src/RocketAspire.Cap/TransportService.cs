using DotNetCore.CAP.Internal;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RocketAspire.Client;

namespace RocketAspire.Cap;

/// <summary>
/// Checks settings and names when the application starts, because CAP only logs such failures. At its end, waits until all messages are
/// finished. CAP starts after this service and stops before it.
/// </summary>
internal sealed class TransportService(
    IOptions<RocketMQCapOptions> options, MethodMatcherCache subscribers, RocketMQConsumerClientFactory clients) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            options.Value.Apply(new RocketMQProducerOptions { Group = "none" });
        }
        catch (InvalidOperationException e) when (string.IsNullOrWhiteSpace(options.Value.ConnectionString))
        {
            throw new InvalidOperationException(
                $"CAP can't use RocketMQ: {e.Message}. UseRocketMQ takes the name of a connection string, or addresses as 127.0.0.1:9876", e);
        }

        var subscriptions = subscribers.GetCandidatesMethodsOfGroupNameGrouped()
            .SelectMany(static group => group.Value.Select(one => (group.Key, one.TopicName))).ToList();
        return CapNames.WhyImpossible(subscriptions, options.Value) is { } reason
            ? throw new InvalidOperationException($"CAP can't use RocketMQ: {reason}")
            : Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => clients.StopAsync().WaitAsync(cancellationToken);
}
