// Accepts orders, cancellations and payments. A change reaches the worker if and only if it is saved in the database.
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.Samples;
using RocketAspire.ServiceDefaults;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.AddSampleDatabase<OrdersDb>();
builder.AddRocketMQOutbox<OrdersDb>("orders");
builder.AddRocketMQProducer("orders", producer => producer.Group = "order-api", (services, options) => options with
{
    TransactionChecker = services.GetRequiredService<Payments>().CheckAsync,
    TransactionTopics = ["OrderPayments"],
    SendTimeout = TimeSpan.FromSeconds(3),
});
builder.Services.AddScoped<OrderDesk>().AddSingleton<Payments>().AddSingleton<OrderLoad>();
builder.Services.AddHostedService(services => services.GetRequiredService<OrderLoad>());
builder.Services.AddHttpClient<OrderSummary>();

var app = builder.Build();
await app.CreateDatabaseAsync<OrdersDb>();
app.Services.GetRequiredService<OrderLoad>().PerSecond = OrderSettings.Read(app.Configuration).PerSecond;
app.MapDefaultEndpoints();
app.MapPost("/orders", async (NewOrder order, OrderDesk desk, CancellationToken token) =>
{
    if (order.Problem is { } problem) return Results.BadRequest(problem);
    var placed = await desk.PlaceAsync(order, token);
    return Results.Created($"/orders/{placed.Id}", placed);
});
app.MapGet("/orders/{id}", async (string id, OrdersDb db, CancellationToken token) =>
    await db.Orders.FindAsync([id], token) is { } order ? Results.Ok(order) : Results.NotFound());
app.MapDelete("/orders/{id}", async (string id, OrderDesk desk, CancellationToken token) =>
    await desk.CancelAsync(id, token) is { } order ? Results.Ok(order) : Results.NotFound());
app.MapPost(
    "/orders/{id}/payment", async (string id, OrdersDb db, Payments payments, IRocketMQProducer producer, CancellationToken token) =>
    await db.Orders.FindAsync([id], token) is not { } order ? Results.NotFound()
    : await payments.PayAsync(producer, order, token) ? Results.NoContent()
    : Results.StatusCode(StatusCodes.Status503ServiceUnavailable));
app.MapPut("/load/{perSecond:double:range(0,1000)}", (double perSecond, OrderLoad load) => load.PerSecond = perSecond);
app.MapGet("/stats", async (OrdersDb db, Payments payments, CancellationToken token) => new
{
    accepted = await db.Orders.LongCountAsync(token),
    cancelled = await db.Orders.LongCountAsync(order => order.IsCancelled, token),
    committed = await db.Decisions.LongCountAsync(payment => payment.Commits && !payment.WasAsked, token),
    committedWhenAsked = await db.Decisions.LongCountAsync(payment => payment.Commits && payment.WasAsked, token),
    refused = payments.Refused,
    missing = await db.Orders.CountMissingAsync(token),
});
app.MapGet("/summary", (OrderSummary summary, CancellationToken token) => summary.ReadAsync(token));
await app.RunAsync();
