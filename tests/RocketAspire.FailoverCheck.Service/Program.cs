using Microsoft.EntityFrameworkCore;
using Polly.Timeout;
using RocketAspire.Client;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.ServiceDefaults;

var builder = WebApplication.CreateBuilder(args);
var design = builder.Configuration.GetValue<Design>("Design");
var chosen = new Chosen(design);
var roles = builder.Configuration["Roles"]!.Split(' ');
var isApi = roles.Contains("api");
builder.Logging.SetMinimumLevel(LogLevel.Warning);
if (design == Design.RetriesThenAnswers503) builder.AddServiceDefaults();
builder.Services.AddSingleton(chosen).AddSingleton<Desk>().AddSingleton<Workbench>();
builder.Services.AddHttpClient("api", client => client.BaseAddress = new(builder.Configuration["services:api:http:0"]!));
builder.Services.AddDbContext<ShopDb>(options => options.UseSqlite(builder.Configuration.GetConnectionString("database")));
builder.AddRocketMQProducer(
    "rocketmq", configureOptions: (_, options) => options with { ThrowIfUnacknowledged = design != Design.Careless });
if (chosen.HasOutbox)
    builder.AddRocketMQOutbox<ShopDb>("rocketmq", outbox => outbox.DisableRelay = !isApi && design == Design.CoarseKeyInOneTopic);
if (roles.Contains("packers")) builder.AddRocketMQConsumer<Packer, Order>("packers");
if (roles.Contains("notifiers")) builder.AddRocketMQConsumer<Notifier, Order>("notifiers");
if (isApi) builder.Services.AddHostedService(services => services.GetRequiredService<Desk>());
if (isApi && design is Design.RelaysWithLease or Design.RelaysWithNewId) builder.Services.AddHostedService<Relay>();
if (design == Design.SavesByTimer) builder.Services.AddHostedService(services => services.GetRequiredService<Workbench>());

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
app.MapPost("/notices", static (Order order, ShopDb db, CancellationToken token) => db.AddNoticeOnceAsync(order.Id, token));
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
