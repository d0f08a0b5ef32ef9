namespace RocketAspire.Client.Consuming;

/// <summary>The messages of one queue that wait for a handler.</summary>
internal interface IDeliveryQueue
{
    MessageQueue Queue { get; }

    /// <summary>Handlers get its messages one call at a time. A member that finds its group ordered replaces its queues.</summary>
    bool IsOrdered { get; }

    /// <summary>The application has paused the consumer, the topic or the queue.</summary>
    bool IsPausedByConsumer { get; }

    /// <summary>Unix milliseconds, for the running info.</summary>
    long LastConsumeMs { get; set; }

    /// <summary>False: the queue already waits for a worker, or has nothing to hand out.</summary>
    bool TryBecomeReady();

    /// <summary>
    /// Takes messages for one handler call. The list is empty when there are none or, if <paramref name="exclusively"/> is set, while
    /// another call runs.
    /// </summary>
    List<RocketMQReceivedMessage> Take(int max, bool exclusively);

    /// <summary>A handler call has ended.</summary>
    void Ended();

    /// <summary>Hands these messages out again, before all others.</summary>
    void Return(IReadOnlyList<RocketMQReceivedMessage> messages);
}
