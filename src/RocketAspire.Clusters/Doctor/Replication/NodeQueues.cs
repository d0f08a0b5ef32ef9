using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>One look at the ranges of a broker's queues, which costs one request for each topic. It lacks those of Lite topics.</summary>
/// <param name="Topics">For each topic, its queues by their ids. A topic that the broker lacks has none.</param>
internal sealed record NodeQueues(ReplicaNode Node, IReadOnlyDictionary<string, Dictionary<int, QueueRange>> Topics)
{
    public IEnumerable<QueueRange> All => Topics.Values.SelectMany(static queues => queues.Values);

    /// <summary>Whether a broker keeps delays, timers, transactions or pops in the topic. Such a topic is never deleted.</summary>
    public static bool HoldsOpenWork(string topic) =>
        topic is TopicNames.Schedule or TopicNames.Timer or TopicNames.TransHalf or TopicNames.TransOpHalf or TopicNames.TransCheckMaxTime
        || topic.StartsWith(PopTopics.ReviveLog(""), StringComparison.Ordinal);

    /// <summary>Reads the topics of applications, and those with open work.</summary>
    public static async Task<NodeQueues> ReadAsync(ReplicaNode node, RocketMQConnection connection, CancellationToken token)
    {
        var table = await new BrokerQueries(connection, token).TopicsAsync(node.Address).ConfigureAwait(false);
        var names = table.Keys.Where(static name => HoldsOpenWork(name) || !NodeTables.IsSystemTopic(name));
        return await ReadAsync(node, [.. names], connection, token).ConfigureAwait(false);
    }

    public static async Task<NodeQueues> ReadAsync(
        ReplicaNode node, IReadOnlyList<string> topics, RocketMQConnection connection, CancellationToken token)
    {
        var queries = new BrokerQueries(connection, token);
        var all = await FewAtATime.SelectAsync(topics, topic => queries.QueuesAsync(node.Address, topic), token).ConfigureAwait(false);
        return new(node, topics.Zip(all).ToDictionary());
    }

    /// <returns>Null when the broker doesn't list the queue.</returns>
    public QueueRange? Find(string topic, int id) => Topics.GetValueOrDefault(topic)?.GetValueOrDefault(id);
}
