namespace RocketAspire.Client;

/// <summary>
/// Runs code before and after each handler call of a <see cref="RocketMQConsumer"/>, for example to set the tenant for the handler.
/// <see cref="BeforeDelivery"/> runs in the order of <see cref="RocketMQConsumerOptions.Interceptors"/>, and the other methods in reverse
/// order. If a method throws, the consumer logs the exception, and the handler and its result are not affected.
/// </summary>
/// <remarks>Methods must not block. Several deliveries call them concurrently.</remarks>
public interface IDeliveryInterceptor
{
    /// <summary>Called once per handler call. The handler sees values that this method assigns to an <see cref="AsyncLocal{T}"/>.</summary>
    void BeforeDelivery(DeliveryContext delivery)
    {
    }

    /// <summary>Called when the handler has returned a result.</summary>
    void AfterDelivery(DeliveryContext delivery, ConsumeResult result)
    {
    }

    /// <summary>Called instead of <see cref="AfterDelivery"/> when the handler throws. The messages are delivered again.</summary>
    void DeliveryFailed(DeliveryContext delivery, Exception error)
    {
    }
}
