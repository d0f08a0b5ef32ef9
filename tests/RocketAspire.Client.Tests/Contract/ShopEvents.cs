namespace RocketAspire.Client.Tests.Contract;

/// <summary>The member's name has two words, so that a wrong naming policy reads 0.</summary>
public abstract record ShopEvent(int OrderNumber);

[RocketMQTopic("Orders", "paid")]
public sealed record Paid(int OrderNumber) : ShopEvent(OrderNumber);

[RocketMQTopic("Orders", "cancelled")]
public sealed record Cancelled(int OrderNumber, string Reason = "late") : ShopEvent(OrderNumber);

[RocketMQTopic("Orders", "paid,late")]
public sealed record PaidLate(int OrderNumber) : ShopEvent(OrderNumber);

[RocketMQTopic("Refunds")]
public sealed record Refunded(int OrderNumber) : ShopEvent(OrderNumber);

/// <summary>What a test's application does with an event. An exception fails the delivery.</summary>
public delegate Task Work(ShopEvent received, CancellationToken cancellationToken);

internal sealed class Handler<T>(Work work) : IRocketMQMessageHandler<T>, IRocketMQBatchHandler<T>
    where T : ShopEvent
{
    public ValueTask<ConsumeResult> HandleAsync(T payload, RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
        HandleAsync([payload], [message], cancellationToken);

    public async ValueTask<ConsumeResult> HandleAsync(
        IReadOnlyList<T> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
    {
        Assert.Equal(payloads, messages.Select(static message => message.Read<T>()));
        foreach (var payload in payloads) await work(payload, cancellationToken);
        return ConsumeResult.Success;
    }
}
