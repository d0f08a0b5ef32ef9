using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Topology;

/// <summary>A topic that each master of a cluster must have. A null setting keeps the value of an existing topic.</summary>
internal sealed record DeclaredTopic(string Name)
{
    public const int MaxQueues = 1024;

    /// <summary>The number of queues on each master.</summary>
    public int? Queues { get; init; }

    public TopicKind? Kind { get; init; }

    /// <summary>Bits of <see cref="PermName"/>.</summary>
    public int? Permission { get; init; }

    /// <summary>Attributes of RocketMQ 5 beside the kind.</summary>
    public ImmutableSortedDictionary<string, string> Attributes { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The broker groups that have the topic; empty: all. Only <c>rocketmq apply</c> reads it.</summary>
    public IReadOnlyList<string> Brokers { get; init; } = Array.Empty<string>();

    public string? Problem =>
        TopicNames.WhyInvalidTopic(Name) is { } why ? $"topic '{Name}': {why}"
        : TopicNames.IsSystem(Name) || TopicSummary.KindOf(new() { TopicName = Name }) is TopicKind.Retry or TopicKind.DeadLetter
            ? $"topic '{Name}': the name belongs to RocketMQ itself"
        : Queues is < 1 or > MaxQueues ? $"topic {Name}: {Queues} queues asked for; allowed are 1 to {MaxQueues}"
        : Kind is not (null or TopicKind.Normal or TopicKind.Fifo or TopicKind.Delay or TopicKind.Transaction or TopicKind.Priority
            or TopicKind.Lite) ? $"topic {Name}: the kind {Kind} is not allowed; allowed: Normal, Fifo, Delay, Transaction, Priority, Lite"
        : null;

    /// <summary>The kind as the value of <see cref="TopicAttributes.MessageType"/>.</summary>
    public string? Type => Kind?.ToString().ToUpperInvariant();

    public bool IsLite => (Type ?? Attributes.GetValueOrDefault(TopicAttributes.MessageType)) == TopicAttributes.LiteType;

    /// <summary>Returns all settings that a master has with this declaration.</summary>
    /// <param name="existing">The settings that stay where the declaration has none; null: those of a new topic.</param>
    public TopicConfig On(TopicConfig? existing, BrokerAbilities brokers)
    {
        var topic = existing ?? new() { TopicName = Name, ReadQueueNums = 0, WriteQueueNums = QueueCounts.RocketAspireDefault };
        var queues = Queues ?? topic.WriteQueueNums;
        var attributes = Attributes.Over(topic.Attributes);
        // A topic without the attribute is normal.
        if (brokers.StoresKinds && Kind is { } kind && kind != TopicSummary.KindOf(topic with { Order = false }))
            attributes[TopicAttributes.MessageType] = Type!;
        return topic with
        {
            WriteQueueNums = queues,
            // Consumers must still read the messages of queues that producers no longer use.
            ReadQueueNums = Math.Max(queues, topic.ReadQueueNums),
            Perm = (topic.Perm & ~PermName.ReadWrite) | (Permission ?? topic.Perm),
            Attributes = attributes.Count > 0 ? attributes : topic.Attributes,
        };
    }

    /// <summary>How an existing topic contradicts the declaration; null when it doesn't.</summary>
    /// <param name="checksKinds">
    /// Whether a topic without a kind counts as normal, as it does for a proxy. Otherwise it takes each kind that needs no attribute.
    /// </param>
    public string? DifferenceOf(TopicConfig existing, bool checksKinds = false) =>
        Queues is { } queues && queues != existing.WriteQueueNums ? $"has {existing.WriteQueueNums} queues instead of {queues}"
        : Kind is { } kind && TopicSummary.KindOf(existing) != kind
            && (existing.Attributes?.GetValueOrDefault(TopicAttributes.MessageType) is { } type
                ? type is not ("MIXED" or "UNSPECIFIED")
                : checksKinds || kind is TopicKind.Priority or TopicKind.Lite)
            ? $"has the kind {TopicSummary.KindOf(existing)} instead of {kind}"
            : null;
}
