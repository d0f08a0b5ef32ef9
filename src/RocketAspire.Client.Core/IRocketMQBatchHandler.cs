namespace RocketAspire.Client;

/// <summary>
/// Handles batches of messages. Register it with <c>AddRocketMQBatchConsumer</c>. Each batch gets a new instance in its own service scope.
/// </summary>
public interface IRocketMQBatchHandler
{
    /// <summary>
    /// Handles a batch of messages from one queue. The result applies to all of them. If the method throws, all are delivered again.
    /// </summary>
    /// <param name="messages">At least one message. The consumer passes those that have arrived, and doesn't wait for more.</param>
    /// <param name="cancellationToken">
    /// Cancelled when the handler exceeds its timeout, or when the application shuts down and can't wait any longer.
    /// </param>
    ValueTask<ConsumeResult> HandleAsync(IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken);
}

/// <summary>
/// Handles batches of messages whose bodies are deserialized to <typeparamref name="TPayload"/>. A message that can't be deserialized moves
/// to the group's dead letter topic, and the handler gets the others.
/// </summary>
/// <typeparam name="TPayload">The type to which message bodies are deserialized.</typeparam>
public interface IRocketMQBatchHandler<in TPayload>
{
    /// <param name="payloads">The deserialized bodies of <paramref name="messages"/>, in the same order.</param>
    /// <inheritdoc cref="IRocketMQBatchHandler.HandleAsync"/>
    ValueTask<ConsumeResult> HandleAsync(
        IReadOnlyList<TPayload> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken);
}
