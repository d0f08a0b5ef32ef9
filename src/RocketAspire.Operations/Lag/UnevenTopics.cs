using RocketAspire.Client;

namespace RocketAspire.Operations.Lag;

/// <summary>The topics whose numbers of read and write queues differ. Brokers' statistics cover only the write queues.</summary>
internal sealed class UnevenTopics(IEnumerable<KeyValuePair<string, TopicConfig>> topicsByBroker)
{
    private readonly Dictionary<string, Dictionary<string, int>> _readQueues = topicsByBroker
        .Where(static one => one.Value.ReadQueueNums != one.Value.WriteQueueNums)
        .GroupBy(static one => one.Key, static one => KeyValuePair.Create(one.Value.TopicName, one.Value.ReadQueueNums))
        .ToDictionary(static broker => broker.Key, static broker => broker.ToDictionary());

    /// <summary>The number of read queues by topic.</summary>
    public IReadOnlyDictionary<string, int> At(string broker) => _readQueues.GetValueOrDefault(broker) ?? [];
}
