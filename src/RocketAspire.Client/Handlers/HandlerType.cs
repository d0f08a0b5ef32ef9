using Microsoft.Extensions.DependencyInjection;
using static RocketAspire.Client.Payloads.PayloadMembers;

namespace RocketAspire.Client.Handlers;

/// <summary>Calls one of the four interfaces of handlers, without reflection.</summary>
/// <param name="Payload">Null: the handler reads the bodies itself.</param>
/// <param name="HandleAsync">Gets a function that returns the payload of each message.</param>
internal sealed record HandlerType(
    Type Type, bool TakesBatches, PayloadType? Payload,
    Func<RocketMQHandlerContext, Func<RocketMQReceivedMessage, object?>, CancellationToken, ValueTask<ConsumeResult>> HandleAsync)
{
    /// <summary>The method that registers it, for error messages.</summary>
    public string Method =>
        $"AddRocketMQ{(TakesBatches ? "Batch" : "")}Consumer<{NameOf(Type)}{(Payload is null ? "" : $", {NameOf(Payload.Type)}")}>";

    public static HandlerType Of<THandler>()
        where THandler : IRocketMQMessageHandler =>
        new(typeof(THandler), false, null, static (call, _, token) =>
            call.Services.GetRequiredService<THandler>().HandleAsync(call.Messages.Single(), token));

    public static HandlerType Of<THandler, TPayload>()
        where THandler : IRocketMQMessageHandler<TPayload> =>
        new(typeof(THandler), false, PayloadType.Of<TPayload>(), static (call, payload, token) =>
            call.Services.GetRequiredService<THandler>().HandleAsync((TPayload)payload(call.Messages.Single())!, call.Messages[0], token));

    public static HandlerType OfBatches<THandler>()
        where THandler : IRocketMQBatchHandler =>
        new(typeof(THandler), true, null, static (call, _, token) =>
            call.Services.GetRequiredService<THandler>().HandleAsync(call.Messages, token));

    public static HandlerType OfBatches<THandler, TPayload>()
        where THandler : IRocketMQBatchHandler<TPayload> =>
        new(typeof(THandler), true, PayloadType.Of<TPayload>(), static (call, payload, token) => call.Services
            .GetRequiredService<THandler>().HandleAsync([.. call.Messages.Select(payload).Cast<TPayload>()], call.Messages, token));

    public bool IsSame(HandlerType other) => (Type, TakesBatches, Payload?.Type) == (other.Type, other.TakesBatches, other.Payload?.Type);
}

/// <param name="Check">Throws when the serializer doesn't know the type, or can't restore its data.</param>
internal sealed record PayloadType(
    Type Type, Func<RocketMQReceivedMessage, IPayloadSerializer, object?> Read, Action<IPayloadSerializer> Check)
{
    public static PayloadType Of<T>() => new(
        typeof(T), static (message, serializer) => message.Read<T>(serializer),
        static serializer => (serializer as JsonPayloadSerializer)?.Check<T>());
}
