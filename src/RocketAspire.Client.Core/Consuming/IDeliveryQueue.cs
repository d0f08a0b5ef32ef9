namespace RocketAspire.Client.Consuming;

internal interface IDeliveryQueue
{
    MessageQueue Queue { get; }

    /// <summary>Handlers get its messages one call at a time. A member that finds its group ordered replaces its queues.</summary>
    bool IsOrdered { get; }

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

    void Ended();

    /// <summary>Hands these messages out again, before all others.</summary>
    void Return(IReadOnlyList<RocketMQReceivedMessage> messages);
}
