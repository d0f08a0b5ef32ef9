using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Doctor.Replication;

internal readonly record struct OffsetKey(string Group, string Topic, int Queue)
{
    public const string DrillPrefix = "rocketaspire-drill-";

    /// <summary>No tool may copy this offset, because it shows what the release itself would lose.</summary>
    public bool IsOfDrill => Group.StartsWith(DrillPrefix, StringComparison.Ordinal);

    public bool IsOfApplication => !IsSystem && !IsOfDrill;

    /// <summary>Whether the broker or a tool keeps it, and no application.</summary>
    public bool IsSystem => GroupNames.IsSystem(Group) || NodeTables.IsSystemTopic(Topic);

    /// <summary><c>8 consumer offsets (Audit in Orders, Billing in Orders)</c>.</summary>
    public static string Describe(IReadOnlyCollection<OffsetKey> keys) =>
        DoctorChecks.Count(keys.Count, "consumer offset") + DoctorChecks.Examples(keys.Select(static key => $"{key.Group} in {key.Topic}"));
}

internal sealed record NodeTables(
    IReadOnlyDictionary<OffsetKey, long> Offsets,
    IReadOnlyDictionary<string, TopicConfig> Topics,
    IReadOnlyDictionary<string, SubscriptionGroupConfig> Groups)
{
    /// <summary>The queues of Lite topics have offsets, and no entry among the topics.</summary>
    private const string LitePrefix = "%LMQ%";

    public IEnumerable<KeyValuePair<OffsetKey, long>> NeededOffsets => Offsets.Where(one => Needs(one.Key));

    /// <summary>Each broker creates these by itself, or a probe does.</summary>
    public static bool IsSystemTopic(string topic) =>
        TopicNames.IsSystem(topic) || topic.StartsWith("RMQ_SYS_", StringComparison.Ordinal);

    /// <summary>False for the offsets that a deleted group or topic has left behind, which RocketMQ 5 accepts from no client.</summary>
    public bool Needs(OffsetKey key) =>
        !key.IsSystem && Groups.ContainsKey(key.Group)
        && (Topics.ContainsKey(key.Topic) || key.Topic.StartsWith(LitePrefix, StringComparison.Ordinal));
}
