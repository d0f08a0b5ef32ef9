using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Cap;

/// <summary>Creates topics that don't exist yet. Existing ones keep their settings.</summary>
internal sealed class TopicSetup(SharedProducer shared, IOptions<RocketMQCapOptions> options, ILogger<TopicSetup> logger)
{
    /// <param name="ns">The namespace of the producer or consumer, which can also come from the cluster's address; null: none.</param>
    /// <param name="topic">The topic without its namespace.</param>
    public async Task CreateAsync(string? ns, string topic, CancellationToken cancellationToken)
    {
        var producer = await shared.GetAsync().ConfigureAwait(false);
        var admin = new RocketMQAdmin(producer.Client.Connection, AdminScope.OfService with { Needs = static _ => false });
        var name = Namespaces.Wrap(ns, topic);
        if (await admin.GetRouteAsync(name, cancellationToken).ConfigureAwait(false) is not null) return;
        var queues = options.Value.QueuesPerBroker;
        try
        {
            var config = new TopicConfig
            {
                TopicName = name,
                ReadQueueNums = queues,
                WriteQueueNums = queues,
                // It takes all events: CAP keeps delayed ones itself, and see TopicTypes for keys. Brokers of 4.x ignore attributes.
                Attributes = new(StringComparer.Ordinal) { [TopicAttributes.MessageType] = "NORMAL" },
            };
            await admin.Topics.CreateOrUpdateAsync(config, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RocketMQResponseException or RocketMQPartialChangeException)
        {
            // The account may lack the right, or the address is that of a proxy, which creates no topics.
            Log.TopicNotCreated(logger, name, e.Message);
        }
    }
}
