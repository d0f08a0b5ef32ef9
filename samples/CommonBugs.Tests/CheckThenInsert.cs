namespace RocketAspire.Samples.CommonBugs;

/// <summary>Two instances both find no parcel, and both insert one.</summary>
public sealed class CheckThenInsert : CommonBug
{
    protected override Task TestAsync(RocketMQChaosRun run, bool isCured) => ShipAsync(run, isCured ? Shop.With<Cured> : Shop.With<Wrong>);

    internal sealed class Wrong(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            if (!await db.RunAsync(() => db.Parcels.Contains(new Parcel(order.Id)), cancellationToken))
                await db.RunAsync(() => db.AddParcel(order.Id), cancellationToken);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() => db.Parcels.Contains(new Parcel(order.Id)) || db.AddParcel(order.Id), cancellationToken);
            return ConsumeResult.Success;
        }
    }
}
