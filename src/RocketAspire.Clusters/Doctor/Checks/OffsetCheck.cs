using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Hosting.Doctor;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Checks that no consumer group has an offset beyond the end of its queue. A sound broker has no finding.</summary>
internal static class OffsetCheck
{
    private const string Name = "offsets";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts) => [.. Beyond(facts), .. Unknown(facts)];

    /// <summary>Another check reports a broker that refuses the account.</summary>
    private static IEnumerable<DoctorFinding> Unknown(ClusterFacts facts) =>
        from broker in facts.Brokers
        where broker is { WhyOffsetsUnknown: not null, Refusal: null }
        select DoctorFinding.Warn(Name, $"the offsets of {broker.Name} weren't checked: {broker.WhyOffsetsUnknown}", "ask again");

    private static IEnumerable<DoctorFinding> Beyond(ClusterFacts facts) =>
        from broker in facts.Brokers
        where broker.OffsetsBeyondEnd.Count > 0
        select DoctorFinding.Fail(
            Name, $"{broker.Name} has {OffsetKey.Describe(broker.OffsetsBeyondEnd)} beyond the queue's end, so new messages are skipped",
            "the broker has lost its log, or the topic was created again; move each group to the earliest message with rocketmq offset "
                + "reset");

    /// <summary>Reads the offsets before the ends, because a busy group passes an end that was read earlier.</summary>
    public static async Task<IReadOnlyList<OffsetKey>> BeyondEndAsync(BrokerQueries queries, string master)
    {
        var tables = await queries.TablesAsync(master).ConfigureAwait(false);
        List<OffsetKey> beyond = [];
        var topics = tables.NeededOffsets.Where(one => one.Value > 0 && tables.Topics.ContainsKey(one.Key.Topic))
            .GroupBy(static one => one.Key.Topic);
        foreach (var topic in topics)
        {
            var ends = await queries.EndsAsync(master, topic.Key).ConfigureAwait(false);
            beyond.AddRange(from one in topic where one.Value > ends.GetValueOrDefault(one.Key.Queue, long.MaxValue) select one.Key);
        }

        return beyond;
    }
}
