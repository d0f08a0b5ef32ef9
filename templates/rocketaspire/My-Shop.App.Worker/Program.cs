using My_Shop.App.Contracts;
using My_Shop.App.Worker;

var builder = Host.CreateApplicationBuilder(args);
builder.AddServiceDefaults();
builder.AddDatabase<ShippingDb>();

// "shipments" is a topic and "shipping" is a group, both declared in the AppHost. The two handlers share one consumer.
builder.AddRocketMQOutbox<ShippingDb>("shipments");
builder.AddRocketMQInbox<ShippingDb>();
builder.AddRocketMQConsumer<OrderHandler, OrderPlaced>("shipping");
// SQLite allows one writer at a time. Remove the limit for PostgreSQL.
builder.AddRocketMQConsumer<OrderHandler, OrderCancelled>("shipping", consumer => consumer.Concurrency = 1);

var host = builder.Build();
await host.CreateDatabaseAsync<ShippingDb>();
host.Run();
