using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Topology;

/// <summary>A topic that each master of a cluster must have. A null setting keeps the value of an existing topic.</summary>
internal sealed record DeclaredTopic(string Name)
{
    public const int DefaultQueues = 4;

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
        : TopicSummary.KindOf(new() { TopicName = Name }) != TopicKind.Normal ? $"topic '{Name}': the name belongs to RocketMQ itself"
        : Queues is < 1 or > MaxQueues ? $"topic {Name}: {Queues} queues asked for; allowed are 1 to {MaxQueues}"
        : Kind is not (null or TopicKind.Normal or TopicKind.Fifo or TopicKind.Delay or TopicKind.Transaction or TopicKind.Priority
            or TopicKind.Lite) ? $"topic {Name}: the kind {Kind} is not allowed; allowed: Normal, Fifo, Delay, Transaction, Priority, Lite"
        : null;

    /// <summary>Returns the request that gives a master this topic; null when the master has it as declared.</summary>
    /// <param name="existing">What the master has now.</param>
    public TopicConfig? ChangeOf(TopicConfig? existing)
    {
        var topic = existing ?? new() { TopicName = Name, ReadQueueNums = 0, WriteQueueNums = DefaultQueues };
        var queues = Queues ?? topic.WriteQueueNums;
        // A topic without the attribute is normal, and slaves of RocketMQ 5.3.2 and 5.3.3 fail to copy a topic that has one.
        var type = Kind?.ToString().ToUpperInvariant();
        var changesType = type is not null && type != (topic.Attributes?.GetValueOrDefault(TopicAttributes.MessageType) ?? "NORMAL");
        var attributes =
            new SortedDictionary<string, string>(Attributes.Except(topic.Attributes ?? []).ToDictionary(), StringComparer.Ordinal);
        if (changesType) attributes[TopicAttributes.MessageType] = type!;
        var permission = (topic.Perm & ~PermName.ReadWrite) | (Permission ?? topic.Perm);
        if (attributes.Count == 0 && permission == topic.Perm && queues == topic.WriteQueueNums && queues <= topic.ReadQueueNums)
            return null;
        return topic with
        {
            WriteQueueNums = queues,
            // Consumers must still read the messages of queues that producers no longer use.
            ReadQueueNums = Math.Max(queues, topic.ReadQueueNums),
            Perm = permission,
            Attributes = attributes.Count > 0 ? attributes : null,
        };
    }

    /// <summary>How an existing topic contradicts the declaration; null when it doesn't. RocketMQ 4 stores no kind.</summary>
    public string? DifferenceOf(TopicConfig existing) =>
        Queues is { } queues && queues != existing.WriteQueueNums ? $"has {existing.WriteQueueNums} queues instead of {queues}"
        : Kind is { } kind && existing.Attributes?.GetValueOrDefault(TopicAttributes.MessageType) is { } type
            && type is not ("MIXED" or "UNSPECIFIED") && TopicSummary.KindOf(existing) != kind
            ? $"has the kind {TopicSummary.KindOf(existing)} instead of {kind}"
            : null;
}
