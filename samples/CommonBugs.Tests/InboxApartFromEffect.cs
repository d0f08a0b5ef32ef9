namespace RocketAspire.Samples.CommonBugs;

/// <summary>A crash between the two commits leaves a key without its parcel, so the retry skips the order.</summary>
public sealed class InboxApartFromEffect : CommonBug
{
    protected override Task TestAsync(RocketMQChaosRun run, bool isCured) => ShipAsync(run, isCured ? Shop.With<Cured> : Shop.With<Wrong>);

    internal sealed class Wrong(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            if (await db.RunAsync(() => db.Inbox.Add($"order {order.Id}"), CancellationToken.None))
                await db.RunAsync(() => db.AddParcel(order.Id), CancellationToken.None);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() => db.Inbox.Add($"order {order.Id}") && db.AddParcel(order.Id), CancellationToken.None);
            return ConsumeResult.Success;
        }
    }
}
