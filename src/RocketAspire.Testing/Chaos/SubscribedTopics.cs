using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Testing.Chaos;

/// <summary>Creates a consumer's topics before it joins, because it would find a topic that comes later only after a second.</summary>
internal sealed class SubscribedTopics(RocketMQTestServer server)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task> _creations = new(StringComparer.Ordinal);

    public Task EnsureAsync(IEnumerable<string> topics)
    {
        lock (_gate) return Task.WhenAll([.. topics.Select(Once)]);

        Task Once(string topic) => _creations.GetValueOrDefault(topic) ?? (_creations[topic] = CreateAsync(topic));
    }

    private async Task CreateAsync(string topic)
    {
        var isRetry = PopTopics.IsRetry(topic);
        // Brokers have the template only while a first message may create a topic.
        if (server.View.Topics.Exists(topic) || !(isRetry || server.View.Topics.Exists(TopicNames.SystemDefault))) return;
        var queues = isRetry ? 1 : QueueCounts.RocketAspireDefault;
        var config = new TopicConfig { TopicName = topic, ReadQueueNums = queues, WriteQueueNums = queues };
        // A broker that is down makes it fail. The consumer then finds its topic in the usual time.
        await server.Admin.Topics.CreateOrUpdateAsync(config).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
