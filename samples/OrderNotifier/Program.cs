// Sends the customer exactly one notice for each parcel.
using Microsoft.EntityFrameworkCore;
using RocketAspire.Samples;
using RocketAspire.ServiceDefaults;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.AddSampleDatabase<NoticesDb>();
builder.AddRocketMQInbox<NoticesDb>();
builder.AddRocketMQConsumer<NoticeHandler, ParcelPacked>("notifiers", consumer =>
{
    consumer.Concurrency = 1; // SQLite allows one writer at a time.
    consumer.Use<DuplicateCounter<NoticesDb>>();
});
builder.Services.AddSingleton<DuplicateCounter<NoticesDb>>();

var app = builder.Build();
await app.CreateDatabaseAsync<NoticesDb>();
app.MapDefaultEndpoints();
app.MapGet("/notices/{customer}/count", (string customer, NoticesDb db, CancellationToken token) =>
    db.Notices.CountAsync(notice => notice.Customer == customer, token));
app.MapGet("/stats", async (NoticesDb db, DuplicateCounter<NoticesDb> duplicates, CancellationToken token) => new
{
    notified = await db.Notices.LongCountAsync(token),
    duplicates = duplicates.Count,
    missing = await db.Notices.CountMissingAsync(token),
});
await app.RunAsync();
