using My_Shop.App.Api;
using My_Shop.App.Contracts;
using RocketAspire.Client;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.AddRocketMQProducer("orders");
builder.AddRocketMQConsumer<ShipmentHandler, OrderShipped>(
    "tracking", consumer => consumer.ConsumeFromWhere = ConsumeFromWhere.FirstOffset);
builder.Services.AddSingleton<OrderStore>();
// A wrong request gets a short problem as its response, also during development.
builder.Services.AddProblemDetails().Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = false);

var app = builder.Build();
app.UseStatusCodePages();
app.MapDefaultEndpoints();

app.MapPost("/orders", async (OrderPlaced order, IRocketMQProducer producer, OrderStore orders, CancellationToken cancellationToken) =>
{
    if (order.Id <= 0 || string.IsNullOrWhiteSpace(order.Item))
        return Results.Problem("An order needs a positive id and an item.", statusCode: 400);

    try
    {
        var sent = await producer.SendAsync("Orders", order, cancellationToken);
        if (sent.IsAcknowledged)
        {
            orders.MarkAccepted(order.Id);
            return Results.Accepted($"/orders/{order.Id}", order);
        }
    }
    catch (RocketMQException e) when (e.IsTransient)
    {
        app.Logger.LogWarning(e, "RocketMQ didn't confirm order {Id}", order.Id);
    }

    return Results.Problem("The order isn't confirmed. Send it again with the same id.", statusCode: 503);
});

app.MapGet("/orders/{id:int}", (int id, OrderStore orders) => orders.Find(id) is { } status ? Results.Ok(status) : Results.NotFound());

app.Run();
