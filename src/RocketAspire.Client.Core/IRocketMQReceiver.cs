namespace RocketAspire.Client;

/// <summary>
/// Receives messages on request. Depend on this interface instead of <see cref="RocketMQReceiver"/>, so that unit tests can replace the
/// receiver. Tests can build messages with <see cref="RocketMQReceivedMessage.Create"/>. Later versions may add members with default
/// implementations.
/// </summary>
public interface IRocketMQReceiver
{
    /// <inheritdoc cref="RocketMQReceiver.Group"/>
    string Group { get; }

    /// <inheritdoc cref="RocketMQReceiver.LiteTopics"/>
    IReadOnlySet<string> LiteTopics { get; }

    /// <inheritdoc cref="RocketMQReceiver.ReceiveAsync"/>
    ValueTask<IReadOnlyList<RocketMQReceivedMessage>> ReceiveAsync(
        int maxMessages = 1, TimeSpan? maxWait = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQReceiver.ReadAllAsync"/>
    IAsyncEnumerable<RocketMQReceivedMessage> ReadAllAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQReceiver.CompleteAsync"/>
    ValueTask CompleteAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQReceiver.RetryAfterAsync"/>
    ValueTask RetryAfterAsync(RocketMQReceivedMessage message, TimeSpan delay, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQReceiver.DeadLetterAsync"/>
    ValueTask DeadLetterAsync(RocketMQReceivedMessage message, string? reason = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQReceiver.RenewAsync"/>
    ValueTask RenewAsync(RocketMQReceivedMessage message, TimeSpan? invisibleTime = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQReceiver.SubscribeLiteAsync"/>
    ValueTask SubscribeLiteAsync(string liteTopic, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RocketMQReceiver.UnsubscribeLiteAsync"/>
    ValueTask UnsubscribeLiteAsync(string liteTopic, CancellationToken cancellationToken = default);
}
