using My_Shop.App.Contracts;
using My_Shop.App.Worker;
using RocketAspire.Client;

var builder = Host.CreateApplicationBuilder(args);
builder.AddServiceDefaults();
builder.AddDatabase<ShippingDb>();

// "shipments" is a topic and "shipping" is a group, both declared in the AppHost. The two handlers share one consumer.
builder.AddRocketMQOutbox<ShippingDb>("shipments");
builder.AddRocketMQConsumer<OrderHandler, OrderPlaced>("shipping", consumer => consumer.UseInbox<ShippingDb>());
builder.AddRocketMQConsumer<OrderHandler, OrderCancelled>("shipping", consumer =>
{
    consumer.UseInbox<ShippingDb>();
    consumer.ConsumeFromWhere = ConsumeFromWhere.FirstOffset; // Also handle orders placed before the group first started.
    consumer.Concurrency = 1; // SQLite allows one writer at a time. Remove this line for PostgreSQL.
});

var host = builder.Build();
await host.CreateDatabaseAsync<ShippingDb>();
host.Run();
