using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Topology;

/// <summary>A consumer group that each master of a cluster must have. A null setting keeps the value of an existing group.</summary>
internal sealed record DeclaredGroup(string Name)
{
    /// <summary>Topics with their tags: <c>*</c> or <c>paid||shipped</c>. Only clients know them.</summary>
    public ImmutableArray<(string Topic, string Tags)> Subscriptions { get; init; } = [];

    public bool? IsOrdered { get; init; }

    /// <summary>Whether the group's handlers consume by pop. Only clients know it.</summary>
    public bool? Pops { get; init; }

    public int? MaxRetries { get; init; }

    public bool? MayConsume { get; init; }

    /// <summary>Attributes of RocketMQ 5.4.</summary>
    public ImmutableSortedDictionary<string, string> Attributes { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    public string? Problem =>
        TopicNames.WhyInvalidGroup(Name) is { } why ? $"group '{Name}': {why}"
        : MaxRetries < 0 ? $"group {Name}: {MaxRetries} retries asked for; allowed are 0 and more"
        : Subscriptions.FirstOrDefault(static s => s.Tags.AsSpan().ContainsAny(';', '"') || s.Tags.Trim('|', ' ').Length == 0).Topic
            is { } odd
            ? $"group {Name}: the tags of {odd} are empty or contain ; or \"; write them as paid||shipped, or * for all"
        : Subscriptions.CountBy(static s => s.Topic).FirstOrDefault(static same => same.Value > 1).Key is { } twice
            ? $"group {Name} subscribes to {twice} twice; join the tags with || in one subscription"
            : null;

    /// <summary>Returns all settings that a master has with this declaration. RocketMQ 4 stores no order.</summary>
    /// <param name="existing">The settings that stay where the declaration has none; null: those of a new group.</param>
    public SubscriptionGroupConfig On(SubscriptionGroupConfig? existing, BrokerAbilities brokers)
    {
        var group = existing ?? new() { GroupName = Name };
        return group with
        {
            ConsumeMessageOrderly = brokers.Release.HasPop && (IsOrdered ?? group.ConsumeMessageOrderly),
            RetryMaxTimes = MaxRetries ?? group.RetryMaxTimes,
            ConsumeEnable = MayConsume ?? group.ConsumeEnable,
            Attributes = Attributes.IsEmpty ? group.Attributes : Attributes.Over(group.Attributes),
        };
    }
}
