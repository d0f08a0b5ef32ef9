using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Client;

/// <summary>The settings of a receiver that <c>AddRocketMQReceiver</c> registers.</summary>
public sealed class RocketMQReceiverSettings : RocketMQClientSettings, IGroupSettings
{
    /// <summary>The consumer group. Required.</summary>
    public string? Group { get; set; }

    /// <summary>The topics to receive from, with their filters. At least one is required, unless <see cref="LiteParent"/> is set.</summary>
    public IList<RocketMQSubscriptionSettings> Subscriptions { get; } = [];

    /// <summary>
    /// The parent topic whose Lite topics (lightweight subtopics) the receiver reads. It replaces a subscription to that topic. By default,
    /// the receiver reads no Lite topics.
    /// </summary>
    public string? LiteParent { get; set; }

    /// <inheritdoc cref="RocketMQReceiverOptions.Orderly"/>
    public bool? Orderly { get; set; }

    /// <summary>
    /// Where a new group starts reading. A group with stored progress continues from there. By default, a new group starts at the oldest
    /// stored message.
    /// </summary>
    public ConsumeFromWhere? ConsumeFromWhere { get; set; }

    /// <summary>
    /// How long a received message stays hidden from the rest of the group. Complete or renew the message within this time, or it is
    /// delivered again. The default is 60 seconds, and the range is 1 second to 12 hours. Any other value keeps the receiver from starting.
    /// </summary>
    public TimeSpan? InvisibleTime { get; set; }

    /// <inheritdoc cref="RocketMQReceiverOptions.MaxReconsumeTimes"/>
    public int? MaxReconsumeTimes { get; set; }
}
