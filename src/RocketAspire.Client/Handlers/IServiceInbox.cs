namespace RocketAspire.Client.Handlers;

/// <summary>The inbox of all handlers that have none of their own. The package for EF Core registers it.</summary>
internal interface IServiceInbox
{
    /// <summary>Returns the middleware for one handler.</summary>
    /// <exception cref="InvalidOperationException">The inbox would skip messages of this consumer by mistake.</exception>
    Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>> For(
        IServiceProvider services, string group, RocketMQConsumerSettings consumer);
}
