namespace RocketAspire.Client.Consuming;

/// <summary>The place of a fetched message in its queue. It outlasts the message while an earlier one is unfinished.</summary>
internal sealed class QueuePlace(RocketMQReceivedMessage message)
{
    public long Offset { get; } = message.QueueOffset;

    /// <summary>Null: the message is finished.</summary>
    public RocketMQReceivedMessage? Message { get; set; } = message;
}
