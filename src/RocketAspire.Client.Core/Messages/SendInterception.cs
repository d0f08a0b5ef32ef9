using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Messages;

internal sealed class SendInterception(IReadOnlyList<ISendInterceptor> interceptors, SendContext context, ILogger logger)
{
    private readonly InterceptorChain<ISendInterceptor> _chain = new(interceptors, logger);
    private readonly SendContext _context = context;

    public IReadOnlyList<RocketMQMessage> Messages => _context.Messages;

    public static SendInterception? Begin(RocketMQProducerOptions options, IReadOnlyList<RocketMQMessage> messages, ILogger logger)
    {
        if (options.Interceptors.Count == 0) return null;
        var send = new SendInterception(options.Interceptors, new SendContext(options.Group, messages), logger);
        // The caller's execution context must not keep what interceptors assign.
        if (ExecutionContext.Capture() is not { } caller) send.Before();
        else ExecutionContext.Run(caller, static state => ((SendInterception)state!).Before(), send);
        return send;
    }

    /// <summary>Calls the interceptors for a message that an outbox stores, and returns it with their properties.</summary>
    public static RocketMQMessage BeforeStoring(RocketMQProducerOptions options, RocketMQMessage message, ILogger logger)
    {
        if (Begin(options, [message], logger) is not { _context: { SetNames.Count: > 0 } send }) return message;
        return message with { Properties = new FixedProperties(send.Messages[0].Properties.ToDictionary(), send.SetNames) };
    }

    public void Succeeded(SendResult? result) => _chain.End(interceptor => interceptor.AfterSend(_context, result));

    public void Failed(Exception error) => _chain.End(interceptor => interceptor.SendFailed(_context, error));

    private void Before() => _chain.Begin(interceptor => interceptor.BeforeSend(_context));
}
