using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Checks that no consumer group has an offset beyond the end of its queue. A sound broker has no finding.</summary>
internal static class OffsetCheck
{
    private const string Name = "offsets";

    /// <summary>Another check reports a broker that refuses the account.</summary>
    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts) => facts.Brokers.SelectMany(static broker =>
        Judge(broker.Name, new(broker.OffsetsBeyondEnd, broker.Refusal is null ? broker.WhyOffsetsUnknown : null)));

    public static IEnumerable<DoctorFinding> Judge(string master, NodeAnswer<IReadOnlyList<OffsetKey>> beyond)
    {
        if (beyond.WhyNot is { } why) yield return DoctorFinding.Warn(Name, $"the offsets of {master} weren't checked: {why}", "ask again");
        if (beyond.Value is not { Count: > 0 } keys) yield break;
        yield return DoctorFinding.Fail(
            Name, $"{master} has {OffsetKey.Describe(keys)} beyond the queue's end, so new messages are skipped",
            "the broker has lost its log, or the topic was created again; move each group to the earliest message with rocketmq offset "
                + "reset");
    }

    /// <summary>Reads the offsets before the ends, because a busy group passes an end that was read earlier.</summary>
    /// <param name="master">A replica may get an offset before the messages below it, so only a master's offsets tell.</param>
    public static async Task<IReadOnlyList<OffsetKey>> BeyondEndAsync(RocketMQConnection connection, string master, CancellationToken token)
    {
        var queries = new BrokerQueries(connection, token);
        var tables = await queries.TablesAsync(master).ConfigureAwait(false);
        var topics = tables.NeededOffsets.Where(one => one.Value > 0 && tables.Topics.ContainsKey(one.Key.Topic))
            .GroupBy(static one => one.Key.Topic).ToList();
        var queues = await FewAtATime.SelectAsync(topics, topic => queries.QueuesAsync(master, topic.Key), token).ConfigureAwait(false);
        List<OffsetKey> beyond = [];
        foreach (var (ofTopic, ranges) in topics.Zip(queues))
        {
            foreach (var (key, offset) in ofTopic)
            {
                if (offset > ranges.GetValueOrDefault(key.Queue)?.End) beyond.Add(key);
            }
        }

        return beyond;
    }
}
