namespace RocketAspire.Samples.CommonBugs;

/// <summary>The handler acts on each delivery, so a repeated message ships a second parcel.</summary>
public sealed class NoIdempotence : CommonBug
{
    protected override Task TestAsync(RocketMQChaosRun run, bool isCured) => ShipAsync(run, isCured ? Shop.With<Cured> : Shop.With<Wrong>);

    internal sealed class Wrong(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() => db.AddParcel(order.Id), cancellationToken);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() => db.AddParcelOnce(order.Id), cancellationToken);
            return ConsumeResult.Success;
        }
    }
}
