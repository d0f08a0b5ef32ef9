using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Telemetry;

namespace RocketAspire.Client.Consuming;

internal sealed class MessageHandler(
    RocketMQClient client,
    RocketMQConsumerOptions options,
    string group,
    Func<IReadOnlyList<RocketMQReceivedMessage>, CancellationToken, ValueTask<ConsumeResult>> handle,
    ILogger logger
)
{
    private readonly ObserverSet _observers = new(options, logger);
    private readonly RetryOutlook _outlook = new(client, options, group);

    /// <summary>The consumer stops. A call that fails because of that leaves its messages unfinished, and uses up no retry.</summary>
    public volatile bool IsStopping;

    /// <summary>The order of the consumer's session, which is created after its handler.</summary>
    public GroupOrder? Order { get; set; }

    private bool IsOrdered => Order?.IsOrdered == true;

    public async ValueTask<(ConsumeResult Result, Exception? Error)> CallAsync(
        IReadOnlyList<RocketMQReceivedMessage> messages,
        CancellationToken cancellationToken
    )
    {
        var own = options.Routes?.OptionsOf(messages[0]) ?? options;
        for (var i = 0; i < messages.Count; i++) messages[i].Serializer = own.Serializer;
        var observers = _observers.Now;
        var seen = observers.Count == 0
            ? null
            : new DeliveryObservation(group, options.Namespace ?? "", client.ClientId, client.AddressOf(messages[0].Queue), messages)
            {
                Model = options.MessageModel,
            };
        var started = seen is null ? 0 : client.Time.GetTimestamp();
        foreach (var observer in observers) observer.BeforeDelivery(seen!);
        var endInterception = own.Interceptors.Count == 0 ? null : Intercept(own, messages);
        ConsumeResult result;
        Exception? error = null;
        try
        {
            var call = client.Scope is { } scope ? CallInAsync(scope, messages, cancellationToken) : handle(messages, cancellationToken);
            result = await call.ConfigureAwait(false);
            if (result.Action != ConsumeAction.Success && IsStopping && cancellationToken.IsCancellationRequested)
                result = ConsumeResult.Unfinished;
        }
        catch (Exception e) when (
            IsStopping && (cancellationToken.IsCancellationRequested || e is OperationCanceledException or ObjectDisposedException))
        {
            Log.HandlerStopped(logger, messages[0].MessageId, messages[0].Queue);
            (result, error) = (ConsumeResult.Unfinished, e);
        }
        catch (Exception e)
        {
            await LogFailureAsync(messages[0], e).ConfigureAwait(false);
            (result, error) = (IsOrdered ? ConsumeResult.Suspend : ConsumeResult.RetryLater, e);
        }

        endInterception?.Invoke(result, error);
        if (seen is not null) (seen.Result, seen.Error, seen.Took) = (result, error, client.Time.GetElapsedTime(started));
        foreach (var observer in observers) observer.AfterDelivery(seen!);
        return (result, error);
    }

    /// <summary>Calls the interceptors before a handler, in its execution context. Returns what calls them afterwards.</summary>
    private Action<ConsumeResult, Exception?> Intercept(RocketMQConsumerOptions own, IReadOnlyList<RocketMQReceivedMessage> messages)
    {
        var chain = new InterceptorChain<IDeliveryInterceptor>(own.Interceptors, logger);
        var context = new DeliveryContext(own.Group, messages);
        chain.Begin(interceptor => interceptor.BeforeDelivery(context));
        return (result, error) =>
        {
            if (error is null) chain.End(interceptor => interceptor.AfterDelivery(context, result));
            else chain.End(interceptor => interceptor.DeliveryFailed(context, error));
        };
    }

    private async Task LogFailureAsync(RocketMQReceivedMessage message, Exception failure)
    {
        if (!logger.IsEnabled(LogLevel.Warning)) return;
        var next = await _outlook.OfAsync(message, Order).ConfigureAwait(false);
        Log.HandlerFailed(logger, message.MessageId, message.Queue, message.ReconsumeTimes, options.Group, next, failure);
    }

    // A method of its own, so that other deliveries allocate no closure.
    private ValueTask<ConsumeResult> CallInAsync(
        ClientScope scope, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken) =>
        scope.HandleAsync(group, messages, token => handle(messages, token), cancellationToken);
}
