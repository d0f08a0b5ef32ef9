using Microsoft.EntityFrameworkCore;
using My_Shop.App.Contracts;
using RocketAspire.Client;

namespace My_Shop.App.Worker;

/// <summary>A message can arrive twice. The inbox runs each method in a transaction and skips messages that it already handled.</summary>
public sealed class OrderHandler(ShippingDb db, ILogger<OrderHandler> logger)
    : IRocketMQMessageHandler<OrderPlaced>, IRocketMQMessageHandler<OrderCancelled>
{
    public async ValueTask<ConsumeResult> HandleAsync(OrderPlaced order, RocketMQReceivedMessage message, CancellationToken token)
    {
        // The first save gives the parcel its id.
        var parcel = db.Parcels.Add(new Parcel { OrderId = order.Id }).Entity;
        await db.SaveChangesAsync(token);
        db.Publish(new OrderShipped(order.Id, $"P-{parcel.Id:0000}"));
        await db.SaveChangesAsync(token);
        logger.LogInformation("Order {Id} ({Item}) is in parcel {Parcel}", order.Id, order.Item, parcel.Id);
        return ConsumeResult.Success;
    }

    public async ValueTask<ConsumeResult> HandleAsync(OrderCancelled order, RocketMQReceivedMessage message, CancellationToken token)
    {
        // A cancellation can arrive before its order. In that case, retry it later.
        if (await db.Parcels.FirstOrDefaultAsync(parcel => parcel.OrderId == order.Id, token) is not { } parcel)
            return ConsumeResult.RetryLater;

        parcel.IsRecalled = true;
        db.Publish(new ParcelRecalled(order.Id));
        await db.SaveChangesAsync(token);
        return ConsumeResult.Success;
    }
}
