namespace RocketAspire.Samples.CommonBugs;

/// <summary>A producer that sends again after a failure makes a new message, with a new id.</summary>
public sealed class DuplicatesByMessageId : CommonBug
{
    protected override Task TestAsync(RocketMQChaosRun run, bool isCured) => ShipAsync(run, isCured ? Shop.With<Cured> : Shop.With<Wrong>);

    internal sealed class Wrong(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() => db.Inbox.Add(message.MessageId) && db.AddParcel(order.Id), cancellationToken);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() => db.Inbox.Add($"order {order.Id}") && db.AddParcel(order.Id), cancellationToken);
            return ConsumeResult.Success;
        }
    }
}
