using Microsoft.EntityFrameworkCore;
using My_Shop.App.Api;
using My_Shop.App.Contracts;
using RocketAspire.Client;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.AddDatabase<OrdersDb>();
builder.AddRocketMQOutbox<OrdersDb>("orders");
builder.AddRocketMQInbox<OrdersDb>();
builder.AddRocketMQConsumer<ShipmentHandler, OrderShipped>("tracking");
// SQLite allows one writer at a time. Remove the limit for PostgreSQL.
builder.AddRocketMQConsumer<ShipmentHandler, ParcelRecalled>("tracking", consumer => consumer.Concurrency = 1);
// Answer an invalid request with problem details instead of an exception page, even in development.
builder.Services.AddProblemDetails().Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = false);

var app = builder.Build();
await app.CreateDatabaseAsync<OrdersDb>();
app.UseStatusCodePages();
app.MapDefaultEndpoints();

app.MapPost("/orders", async (OrderPlaced order, OrdersDb db, CancellationToken token) =>
{
    if (order.Id <= 0 || string.IsNullOrWhiteSpace(order.Item))
        return Results.Problem("An order needs a positive id and an item.", statusCode: 400);

    var known = await db.Orders.FindAsync([order.Id], token);
    if (known is null)
    {
        // One transaction saves the order and its message. The outbox sends the message afterwards, as soon as a broker is available.
        db.Orders.Add(new CustomerOrder { Id = order.Id, Item = order.Item });
        db.Publish(order);
        await db.SaveChangesAsync(token);
    }
    else if (known.Item != order.Item)
    {
        return Results.Problem("Another order has this id.", statusCode: 409);
    }

    return Results.Accepted($"/orders/{order.Id}", order);
});

app.MapDelete("/orders/{id:int}", async (int id, OrdersDb db, CancellationToken token) =>
{
    if (await db.Orders.FindAsync([id], token) is not { } order) return Results.NotFound();
    if (!order.IsCancelled)
    {
        order.IsCancelled = true;
        db.Publish(new OrderCancelled(id));
        await db.SaveChangesAsync(token);
    }

    return Results.Accepted($"/orders/{id}");
});

app.MapGet("/orders/{id:int}", async (int id, OrdersDb db, CancellationToken token) =>
    await db.Orders.FindAsync([id], token) is { } order
        ? Results.Ok(new { id, order.State, order.TrackingNumber, order.Parcels })
        : Results.NotFound());

app.Run();
