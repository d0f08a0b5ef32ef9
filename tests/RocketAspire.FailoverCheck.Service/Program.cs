using Microsoft.EntityFrameworkCore;
using Polly.Timeout;
using RocketAspire.Client;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.ServiceDefaults;

var builder = WebApplication.CreateBuilder(args);
var design = builder.Configuration.GetValue<Design>("Design");
var (isApi, isWorker) = (builder.Configuration["Role"] != "worker", builder.Configuration["Role"] != "api");
builder.Logging.SetMinimumLevel(LogLevel.Warning);
if (design == Design.RetriesThenAnswers503) builder.AddServiceDefaults();
builder.Services.AddSingleton(new Chosen(design)).AddSingleton<Desk>();
builder.Services.AddDbContext<ShopDb>(options => options.UseSqlite(builder.Configuration.GetConnectionString("database")));
builder.AddRocketMQProducer(
    "rocketmq", configureOptions: (_, options) => options with { ThrowIfUnacknowledged = design != Design.Careless });
if (design == Design.Outbox) builder.AddRocketMQOutbox<ShopDb>("rocketmq");
if (isWorker) builder.AddRocketMQConsumer<Packer, Order>("packers");
if (isApi) builder.AddRocketMQConsumer<Notifier, Order>("notifiers");
if (isApi) builder.Services.AddHostedService(services => services.GetRequiredService<Desk>());

var app = builder.Build();
if (isApi)
{
    await using var scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<ShopDb>().Database.EnsureCreatedAsync();
}

if (design == (isApi ? Design.ApiRestartsSlowly : Design.WorkerRestartsSlowly))
{
    await using var scope = app.Services.CreateAsyncScope();
    if (await scope.ServiceProvider.GetRequiredService<ShopDb>().Parcels.AnyAsync()) await Task.Delay(TimeSpan.FromSeconds(100));
}

app.MapGet("/ready", static () => "ready");
app.MapGet("/effects/{id:int}", static (int id, ShopDb db, CancellationToken token) => db.CountAsync(id, token));
app.MapPost("/orders", static async (Order order, Desk desk, ShopDb db) =>
{
    try
    {
        await desk.PlaceAsync(order, db);
        return Results.Accepted();
    }
    catch (Exception e) when (e is RocketMQException or TimeoutRejectedException)
    {
        return Results.StatusCode(StatusCodes.Status503ServiceUnavailable);
    }
});
await app.RunAsync();
