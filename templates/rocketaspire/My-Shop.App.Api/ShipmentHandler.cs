using Microsoft.EntityFrameworkCore;
using My_Shop.App.Contracts;
using RocketAspire.Client;

namespace My_Shop.App.Api;

/// <summary>The inbox saves the changes when a method returns Success.</summary>
public sealed class ShipmentHandler(OrdersDb db) : IRocketMQMessageHandler<OrderShipped>, IRocketMQMessageHandler<ParcelRecalled>
{
    public async ValueTask<ConsumeResult> HandleAsync(OrderShipped shipped, RocketMQReceivedMessage message, CancellationToken token)
    {
        var order = await db.Orders.SingleAsync(order => order.Id == shipped.Id, token);
        order.TrackingNumber = shipped.TrackingNumber;
        order.Parcels++;
        return ConsumeResult.Success;
    }

    public async ValueTask<ConsumeResult> HandleAsync(ParcelRecalled recalled, RocketMQReceivedMessage message, CancellationToken token)
    {
        var order = await db.Orders.SingleAsync(order => order.Id == recalled.OrderId, token);
        order.IsRecalled = true;
        return ConsumeResult.Success;
    }
}
