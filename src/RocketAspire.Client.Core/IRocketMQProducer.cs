namespace RocketAspire.Client;

/// <summary>
/// Sends messages. Depend on this interface instead of <see cref="RocketMQProducer"/>, so that unit tests can replace the producer. Later
/// versions may add members with default implementations.
/// </summary>
public interface IRocketMQProducer
{
    /// <summary>The producer group without its namespace.</summary>
    string Group { get; }

    /// <summary>
    /// The serializer for payloads that you send with <see cref="RocketMQProducerExtensions"/>. The default is JSON. A class that wraps
    /// another producer should return that producer's serializer.
    /// </summary>
    IPayloadSerializer Serializer => JsonPayloadSerializer.Default;

    /// <inheritdoc cref="RocketMQProducer.SendAsync(RocketMQMessage, CancellationToken)"/>
    ValueTask<SendResult> SendAsync(RocketMQMessage message, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQProducer.SendAsync(RocketMQMessage, MessageQueue, CancellationToken)"/>
    ValueTask<SendResult> SendAsync(RocketMQMessage message, MessageQueue queue, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQProducer.SendBatchAsync"/>
    ValueTask<SendResult> SendBatchAsync(IReadOnlyList<RocketMQMessage> messages, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQProducer.SendOnewayAsync"/>
    ValueTask<string> SendOnewayAsync(RocketMQMessage message, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQProducer.SendInTransactionAsync"/>
    ValueTask<TransactionResult> SendInTransactionAsync(
        RocketMQMessage message,
        Func<string, CancellationToken, ValueTask<TransactionState>> execute,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RocketMQProducer.RequestAsync"/>
    ValueTask<RocketMQReceivedMessage> RequestAsync(
        RocketMQMessage request,
        TimeSpan timeout,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RocketMQProducer.ReplyAsync"/>
    ValueTask<SendResult> ReplyAsync(
        RocketMQReceivedMessage request,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RocketMQProducer.RecallAsync(SendResult, CancellationToken)"/>
    ValueTask<string> RecallAsync(SendResult sent, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQProducer.RecallAsync(string, string, CancellationToken)"/>
    ValueTask<string> RecallAsync(string topic, string recallHandle, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQProducer.GetQueuesAsync"/>
    ValueTask<IReadOnlyList<MessageQueue>> GetQueuesAsync(string topic, CancellationToken cancellationToken = default);
}
