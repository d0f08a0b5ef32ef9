// Packs a parcel for each order, keeping each customer's orders in sequence, and records cancellations and payments.
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.Samples;
using RocketAspire.ServiceDefaults;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.AddSampleDatabase<WorkerDb>();
builder.AddRocketMQOutbox<WorkerDb>("notices");
builder.AddRocketMQInbox<WorkerDb>();
builder.AddRocketMQConsumer<OrderHandler, OrderPlaced>("workers", Configure);
builder.AddRocketMQConsumer<OrderHandler, OrderCancelled>("workers", Configure);
builder.AddRocketMQConsumer<OrderHandler, OrderPaid>("workers", Configure);
builder.Services.AddSingleton(OrderSettings.Read(builder.Configuration));
builder.Services.AddSingleton<WorkerCounters>().AddSingleton<DuplicateCounter<WorkerDb>>();

var app = builder.Build();
await app.CreateDatabaseAsync<WorkerDb>();
app.MapDefaultEndpoints();
app.MapGet("/stats", async (WorkerDb db, WorkerCounters counters, DuplicateCounter<WorkerDb> duplicates, CancellationToken token) => new
{
    processed = await db.Parcels.LongCountAsync(token),
    cancelled = await db.Cancellations.LongCountAsync(token),
    paid = await db.Payments.LongCountAsync(token),
    duplicates = duplicates.Count,
    failures = counters.Failures,
    outOfOrder = await db.Parcels.LongCountAsync(parcel => parcel.IsOutOfOrder, token),
    missing = await db.Parcels.CountMissingAsync(token),
});
await app.RunAsync();

static void Configure(RocketMQConsumerSettings consumer)
{
    consumer.Concurrency = 1; // SQLite allows one writer at a time.
    consumer.Use<DuplicateCounter<WorkerDb>>();
}
