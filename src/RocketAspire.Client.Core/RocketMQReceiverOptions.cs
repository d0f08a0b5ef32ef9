using RocketAspire.Client.Consuming;

namespace RocketAspire.Client;

/// <summary>The options of a <see cref="RocketMQReceiver"/>. Set either <see cref="Subscriptions"/> or <see cref="LiteParent"/>.</summary>
public sealed record RocketMQReceiverOptions : RocketMQEndpointOptions
{
    /// <summary>
    /// The topics to receive from, with their filters. Each topic may occur only once, and all members of a group must have the same
    /// subscriptions.
    /// </summary>
    public IReadOnlyList<TopicSubscription> Subscriptions { get; init; } = [];

    /// <summary>
    /// The serializer that reads the payloads of received messages. The default is JSON. With dependency injection, a registered
    /// <see cref="IPayloadSerializer"/> replaces that default.
    /// </summary>
    /// <exception cref="ArgumentNullException">The value is null.</exception>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;

    /// <summary>
    /// The parent topic whose Lite topics (lightweight subtopics) the receiver reads, each in order. The topic needs the attribute
    /// <c>message.type=LITE</c>, and the group needs the attribute <c>lite.bind.topic</c> with this topic's name. By default, the receiver
    /// reads no Lite topics.
    /// </summary>
    public string? LiteParent { get; init; }

    /// <summary>
    /// The Lite topics of <see cref="LiteParent"/> to subscribe to at startup. Members of a group may have different ones. By default,
    /// there are none.
    /// </summary>
    public IReadOnlyList<string> LiteTopics { get; init; } = [];

    /// <summary>
    /// Whether the receiver gets a queue's next messages only after the earlier ones are completed or moved to the dead letter topic. By
    /// default, it does so if a broker lists its group as ordered. With ACL 2.0, that needs the permission Get on the group.
    /// </summary>
    public bool? Orderly { get; init; }

    /// <summary>
    /// How long a received message stays hidden from the rest of the group. Settle or renew the message within this time, or it is
    /// delivered again. The default is 60 seconds.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1 second or more than 12 hours.</exception>
    public TimeSpan InvisibleTime { get; init => field = InvisibleTimes.Checked(value, nameof(InvisibleTime)); } = InvisibleTimes.Default;

    /// <summary>
    /// How many times a message is delivered again, after a retry or an expired invisible time, before it moves to the dead letter topic.
    /// The default is the group's limit at the broker. If the account may not read that limit, it is 16 for ordered and unsettled messages.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public int? MaxReconsumeTimes { get; init => field = value is { } times ? AtLeast(0, times) : null; }

    /// <summary>
    /// Where a new group starts reading. A group with stored progress continues from there. By default, a new group starts at the oldest
    /// stored message.
    /// </summary>
    public ConsumeFromWhere? ConsumeFromWhere { get; init; }

    /// <summary>
    /// The time from which a new group reads. Set it only with <see cref="ConsumeFromWhere.Timestamp"/>. The default is 30 minutes before
    /// the receiver starts.
    /// </summary>
    public DateTimeOffset? ConsumeFromTime { get; init; }

    internal void Check()
    {
        IgnoredOptions.CheckStart(ConsumeFromWhere, ConsumeFromTime);
        var problem = this switch
        {
            { LiteParent: null, LiteTopics.Count: > 0 } => "LiteTopics need a LiteParent: the topic that contains them",
            { LiteParent: null, Subscriptions.Count: 0 } => "a receiver needs Subscriptions or a LiteParent",
            { LiteParent: not null, Subscriptions.Count: > 0 } =>
                "a group reads either Subscriptions or the Lite topics of a LiteParent: use two receivers with groups of their own",
            { LiteParent: not null } when IgnoredOptions.SkipsOnPurpose(ConsumeFromWhere) =>
                $"a new group reads a Lite topic from its first message: leave out ConsumeFromWhere.{ConsumeFromWhere}",
            _ => null,
        };
        if (problem is not null) throw new ArgumentException(problem);
    }
}
