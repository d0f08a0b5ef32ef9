using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

internal sealed class DeliveryInterception
{
    private readonly InterceptorChain<IDeliveryInterceptor> _chain;
    private readonly DeliveryContext _context;

    private DeliveryInterception(RocketMQConsumerOptions options, IReadOnlyList<RocketMQReceivedMessage> messages, ILogger logger)
    {
        _chain = new InterceptorChain<IDeliveryInterceptor>(options.Interceptors, logger);
        _context = new DeliveryContext(options.Group, messages);
    }

    /// <summary>Calls the interceptors before a handler, in its execution context. Null: there are none.</summary>
    public static DeliveryInterception? Begin(
        RocketMQConsumerOptions options, IReadOnlyList<RocketMQReceivedMessage> messages, ILogger logger)
    {
        if (options.Interceptors.Count == 0) return null;
        var delivery = new DeliveryInterception(options, messages, logger);
        delivery._chain.Begin(interceptor => interceptor.BeforeDelivery(delivery._context));
        return delivery;
    }

    public void End(ConsumeResult result, Exception? error)
    {
        if (error is null) _chain.End(interceptor => interceptor.AfterDelivery(_context, result));
        else _chain.End(interceptor => interceptor.DeliveryFailed(_context, error));
    }
}
