using DotNetCore.CAP;
using Npgsql;
using RocketAspire.Samples;

var builder = WebApplication.CreateBuilder(args);
var database = builder.Configuration.GetConnectionString("shop")!;
builder.Services.AddSingleton(NpgsqlDataSource.Create(database));
builder.Services.AddTransient<ParcelDesk>();
builder.Services.AddCap(cap =>
{
    cap.UsePostgreSql(database);
    cap.UseRocketMQ("rocketmq");
});
var app = builder.Build();
await app.Services.GetRequiredService<NpgsqlDataSource>().CreateTablesAsync();

// Save the order and its event in one transaction, so that either both are stored or neither is.
app.MapPost("/orders/{item}", async (string item, NpgsqlDataSource shop, ICapPublisher events) =>
{
    await using var connection = await shop.OpenConnectionAsync();
    using var transaction = await connection.BeginTransactionAsync(events);
    var order = new Order(await connection.InsertOrderAsync(item), item);
    await events.PublishAsync("order.created", order);
    await transaction.CommitAsync();
    return order;
});
app.MapGet("/parcels", (NpgsqlDataSource shop) => shop.CountParcelsAsync());
app.Run();
