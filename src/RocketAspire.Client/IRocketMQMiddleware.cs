namespace RocketAspire.Client;

/// <summary>Runs the remaining middleware, and then the handler.</summary>
public delegate ValueTask<ConsumeResult> RocketMQHandlerDelegate(RocketMQHandlerContext context, CancellationToken cancellationToken);

/// <summary>
/// Runs around a handler and in its scope, for example to hold a database transaction. <see cref="RocketMQConsumerSettings.Use{T}"/> adds
/// it.
/// </summary>
public interface IRocketMQMiddleware
{
    /// <summary>Its result or exception counts like a handler's, for all messages of the context.</summary>
    /// <param name="next">Call it once, not at all to skip the handler, or again to repeat it.</param>
    ValueTask<ConsumeResult> InvokeAsync(RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken cancellationToken);
}

/// <summary>One handler call. Middleware can pass on a copy with fewer messages, or with the services of another scope.</summary>
/// <param name="Group">The consumer group without its namespace.</param>
/// <param name="Messages">One message, or several of one queue for a batch handler.</param>
/// <param name="Services">The scope from which the handler comes.</param>
public sealed record RocketMQHandlerContext(string Group, IReadOnlyList<RocketMQReceivedMessage> Messages, IServiceProvider Services);
