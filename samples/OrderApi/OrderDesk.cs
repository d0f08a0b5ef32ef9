using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <param name="Id">Optional. With an id, the client can safely repeat the request.</param>
internal sealed record NewOrder(string Customer, string Item, string? Id = null)
{
    /// <summary>The validation error, or null if the order is valid.</summary>
    public string? Problem =>
        !IsName(Customer) ? "customer: 1 to 50 letters, digits and hyphens"
        : Id is not null && !IsName(Id) ? "id: 1 to 50 letters, digits and hyphens"
        : string.IsNullOrWhiteSpace(Item) || Item.Length > 200 ? "item: 1 to 200 characters"
        : null;

    private static bool IsName(string? text) =>
        text is { Length: > 0 and <= 50 } && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '-');
}

/// <summary>Saves each change together with its message. The outbox sends the message as soon as RocketMQ is available.</summary>
internal sealed class OrderDesk(OrdersDb db)
{
    /// <exception cref="DbUpdateException">Another request has taken the customer's next number. Repeat the call.</exception>
    public async Task<Order> PlaceAsync(NewOrder wanted, CancellationToken cancellationToken)
    {
        var id = wanted.Id ?? Guid.NewGuid().ToString("N");
        if (await db.Orders.FindAsync([id], cancellationToken) is { } known) return known;
        var last = await db.Orders.Where(order => order.Customer == wanted.Customer)
            .MaxAsync(order => (long?)order.Number, cancellationToken);
        var placed = db.Orders.Add(new Order(id, wanted.Customer, (last ?? 0) + 1, wanted.Item)).Entity;
        Publish(placed, new OrderPlaced(id, placed.Customer, placed.Number, placed.Item));
        await db.SaveChangesAsync(cancellationToken);
        return placed;
    }

    /// <summary>Returns null for an unknown order.</summary>
    public async Task<Order?> CancelAsync(string id, CancellationToken cancellationToken)
    {
        var order = await db.Orders.FindAsync([id], cancellationToken);
        if (order is null or { IsCancelled: true }) return order;
        order.IsCancelled = true;
        Publish(order, new OrderCancelled(id));
        await db.SaveChangesAsync(cancellationToken);
        return order;
    }

    /// <summary>The console finds a message by its key. The sharding key keeps a customer's messages in order.</summary>
    private void Publish<T>(Order order, T change) =>
        db.Publish(RocketMQMessage.Of("Orders", change) with { Keys = [order.Id], ShardingKey = order.Customer });
}
