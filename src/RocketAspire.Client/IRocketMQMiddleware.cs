namespace RocketAspire.Client;

/// <summary>Runs the remaining middleware, and then the handler.</summary>
public delegate ValueTask<ConsumeResult> RocketMQHandlerDelegate(RocketMQHandlerContext context, CancellationToken cancellationToken);

/// <summary>
/// Wraps the calls of a message handler, for example in a database transaction. It runs in the handler's service scope. Add it with
/// <see cref="RocketMQConsumerSettings.Use{T}"/>.
/// </summary>
public interface IRocketMQMiddleware
{
    /// <summary>
    /// Processes one handler call. The consumer treats the result, or an exception, as the handler's result for all messages of the
    /// context.
    /// </summary>
    /// <param name="next">
    /// Runs the remaining middleware and the handler. Omit the call to skip the handler, or repeat it to run the handler again.
    /// </param>
    ValueTask<ConsumeResult> InvokeAsync(RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken cancellationToken);
}

/// <summary>Describes one handler call. Middleware can pass on a copy with fewer messages, or with the services of another scope.</summary>
/// <param name="Group">The consumer group without its namespace.</param>
/// <param name="Messages">One message, or several of one queue for a batch handler.</param>
/// <param name="Services">The scoped service provider that creates the handler.</param>
public sealed record RocketMQHandlerContext(string Group, IReadOnlyList<RocketMQReceivedMessage> Messages, IServiceProvider Services);
