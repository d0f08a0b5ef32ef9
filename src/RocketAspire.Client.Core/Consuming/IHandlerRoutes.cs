namespace RocketAspire.Client.Consuming;

/// <summary>Tells a consumer which of an application's handlers gets a message.</summary>
internal interface IHandlerRoutes
{
    /// <summary>The batch size of the handler that takes the fewest messages at once.</summary>
    int SmallestBatch { get; }

    /// <summary>
    /// Returns the options of the message's handler, whose batch size and interceptors apply. Each handler has one instance of its own.
    /// Null: the message has no handler.
    /// </summary>
    RocketMQConsumerOptions? OptionsOf(RocketMQReceivedMessage message);

    /// <summary>
    /// Whether a subscription without tags leaves this message out, because it has the tag of another type. Brokers can't filter for some
    /// tags and for messages without one.
    /// </summary>
    bool Skips(RocketMQReceivedMessage message);

    /// <summary>Called before the running consumer adds or changes a subscription.</summary>
    /// <exception cref="InvalidOperationException">The subscription's messages would have no handler.</exception>
    void Subscribing(TopicSubscription subscription);
}
