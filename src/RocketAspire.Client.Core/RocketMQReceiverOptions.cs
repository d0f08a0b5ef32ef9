using RocketAspire.Client.Consuming;

namespace RocketAspire.Client;

/// <summary>Settings of a receiver. It needs either <see cref="Subscriptions"/> or <see cref="LiteParent"/>.</summary>
public sealed record RocketMQReceiverOptions : RocketMQEndpointOptions
{
    /// <summary>The topics, each once. All members of a group must have the same subscriptions.</summary>
    public IReadOnlyList<TopicSubscription> Subscriptions { get; init; } = [];

    /// <summary>Reads the payloads of received messages. In an application, the registered one.</summary>
    public IPayloadSerializer Serializer { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } =
        JsonPayloadSerializer.Default;

    /// <summary>
    /// The topic whose Lite topics the receiver reads, each in order. It needs the attribute <c>message.type=LITE</c>, and the group the
    /// attribute <c>lite.bind.topic</c> with this name.
    /// </summary>
    public string? LiteParent { get; init; }

    /// <summary>The Lite topics at the start. Members of a group may have different ones.</summary>
    public IReadOnlyList<string> LiteTopics { get; init; } = [];

    /// <summary>A queue's next messages come only when those before them are completed or dead letters.</summary>
    public bool Orderly { get; init; }

    /// <summary>How long the application has to settle or renew a received message. From 1 s to 12 h.</summary>
    public TimeSpan InvisibleTime { get; init => field = InvisibleTimes.Checked(value, nameof(InvisibleTime)); } = InvisibleTimes.Default;

    /// <summary>
    /// How often a message comes again, after a retry or its invisible time, before it moves to the dead letters. Null: the group's
    /// setting at the broker. When the account may not read that, ordered and unsettled messages come again 16 times.
    /// </summary>
    public int? MaxReconsumeTimes { get; init => field = value is { } times ? AtLeast(0, times) : null; }

    public ConsumeFromWhere ConsumeFromWhere { get; init; }

    /// <summary>The start for <see cref="ConsumeFromWhere.Timestamp"/>; null: half an hour before the receiver's start.</summary>
    public DateTimeOffset? ConsumeFromTime { get; init; }

    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    internal void Check()
    {
        IgnoredOptions.CheckStart(ConsumeFromWhere, ConsumeFromTime);
        var problem = this switch
        {
            { LiteParent: null, LiteTopics.Count: > 0 } => "LiteTopics need a LiteParent: the topic that contains them",
            { LiteParent: null, Subscriptions.Count: 0 } => "a receiver needs Subscriptions or a LiteParent",
            { LiteParent: not null, Subscriptions.Count: > 0 } =>
                "a group reads either Subscriptions or the Lite topics of a LiteParent: use two receivers with groups of their own",
            { LiteParent: not null, ConsumeFromWhere: ConsumeFromWhere.Timestamp or ConsumeFromWhere.NewOnly } =>
                $"a new group reads a Lite topic from its first message: leave out ConsumeFromWhere.{ConsumeFromWhere}",
            _ => null,
        };
        if (problem is not null) throw new ArgumentException(problem);
    }
}
