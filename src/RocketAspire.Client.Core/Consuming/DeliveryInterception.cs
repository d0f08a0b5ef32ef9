using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

internal sealed class DeliveryInterception(InterceptorChain<IDeliveryInterceptor> chain, DeliveryContext context)
{
    /// <summary>Calls the interceptors before a handler, in its execution context. Null: there are none.</summary>
    public static DeliveryInterception? Begin(
        RocketMQConsumerOptions options, IReadOnlyList<RocketMQReceivedMessage> messages, ILogger logger)
    {
        if (options.Interceptors.Count == 0) return null;
        var chain = new InterceptorChain<IDeliveryInterceptor>(options.Interceptors, logger);
        var context = new DeliveryContext(options.Group, messages);
        chain.Begin(interceptor => interceptor.BeforeDelivery(context));
        return new(chain, context);
    }

    public void End(ConsumeResult result, Exception? error)
    {
        if (error is null) chain.End(interceptor => interceptor.AfterDelivery(context, result));
        else chain.End(interceptor => interceptor.DeliveryFailed(context, error));
    }
}
