using My_Shop.App.Contracts;
using My_Shop.App.Worker;
using RocketAspire.Client;

var builder = Host.CreateApplicationBuilder(args);
builder.AddServiceDefaults();
builder.AddDatabase<ShippingDb>();

// The names are those of a topic and a group in the AppHost. Both handlers belong to one member of the group.
builder.AddRocketMQOutbox<ShippingDb>("shipments");
builder.AddRocketMQConsumer<OrderHandler, OrderPlaced>("shipping", consumer => consumer.UseInbox<ShippingDb>());
builder.AddRocketMQConsumer<OrderHandler, OrderCancelled>("shipping", consumer =>
{
    consumer.UseInbox<ShippingDb>();
    consumer.ConsumeFromWhere = ConsumeFromWhere.FirstOffset; // The group also handles orders from before its first start.
    consumer.Concurrency = 1; // SQLite allows one writer at a time. Remove this line for PostgreSQL.
});

var host = builder.Build();
await host.CreateDatabaseAsync<ShippingDb>();
host.Run();
