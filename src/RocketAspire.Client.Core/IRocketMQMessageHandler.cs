namespace RocketAspire.Client;

/// <summary>
/// Handles messages one by one. Register it with <c>AddRocketMQConsumer</c>. Each message gets a new instance in its own service scope.
/// </summary>
public interface IRocketMQMessageHandler
{
    /// <summary>Handles one message. If the method throws, the message is delivered again.</summary>
    /// <param name="cancellationToken">
    /// Cancelled when the handler exceeds its timeout, or when the application shuts down and can't wait any longer.
    /// </param>
    /// <returns><see cref="ConsumeResult.Success"/> to finish the message, or another result to retry it or give it up.</returns>
    ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken);
}

/// <summary>
/// Handles messages whose bodies are deserialized to <typeparamref name="TPayload"/>. Bodies are JSON, unless the application registers
/// another <see cref="IPayloadSerializer"/>. A message that can't be deserialized moves to the group's dead letter topic without retries.
/// </summary>
/// <typeparam name="TPayload">The type to which the message body is deserialized.</typeparam>
public interface IRocketMQMessageHandler<in TPayload>
{
    /// <summary>Handles one message. If the method throws, the message is delivered again.</summary>
    /// <param name="payload">The deserialized body.</param>
    /// <param name="cancellationToken">
    /// Cancelled when the handler exceeds its timeout, or when the application shuts down and can't wait any longer.
    /// </param>
    /// <returns><see cref="ConsumeResult.Success"/> to finish the message, or another result to retry it or give it up.</returns>
    ValueTask<ConsumeResult> HandleAsync(TPayload payload, RocketMQReceivedMessage message, CancellationToken cancellationToken);
}
