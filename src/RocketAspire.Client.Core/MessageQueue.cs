namespace RocketAspire.Client;

/// <summary>Identifies one queue (partition) of a topic on one broker group.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="BrokerName">The name of the broker group that stores the queue.</param>
/// <param name="QueueId">The queue's number within the topic on that broker group, starting at 0.</param>
public sealed record MessageQueue(string Topic, string BrokerName, int QueueId) : IComparable<MessageQueue>
{
    /// <summary>Orders queues by topic, broker name and queue id. Clients in all languages use this order to assign queues.</summary>
    public int CompareTo(MessageQueue? other)
    {
        if (other is null) return 1;
        var byTopic = string.CompareOrdinal(Topic, other.Topic);
        if (byTopic != 0) return byTopic;
        var byBroker = string.CompareOrdinal(BrokerName, other.BrokerName);
        return byBroker != 0 ? byBroker : QueueId.CompareTo(other.QueueId);
    }

    public override string ToString() => $"{Topic}@{BrokerName}:{QueueId}";

    internal Protocol.Bodies.MessageQueue ToWire() => new(Topic, BrokerName, QueueId);

    internal static MessageQueue FromWire(Protocol.Bodies.MessageQueue queue) => new(queue.Topic, queue.BrokerName, queue.QueueId);
}
