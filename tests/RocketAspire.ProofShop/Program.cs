using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.ProofShop;

var builder = Host.CreateApplicationBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Microsoft.EntityFrameworkCore", LogLevel.None)
    .AddSimpleConsole(static console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "));

// A pool of contexts with a retrying execution strategy.
builder.AddNpgsqlDbContext<ProofDb>("shop");
builder.AddRocketMQOutbox<ProofDb>("rocketmq", static outbox => outbox.LeaseTime = outbox.MaxRetryDelay = TimeSpan.FromSeconds(2));
builder.AddRocketMQConsumer<Packer, Sold>("rocketmq", "packers", static consumer =>
{
    consumer.Concurrency = 6;
    consumer.UseInbox<ProofDb>();
});
builder.AddRocketMQBatchConsumer<Notifier, Packed>("rocketmq", static consumer =>
{
    (consumer.Group, consumer.Concurrency) = ("notifiers", 4);
    consumer.UseInbox<ProofDb>();
});
builder.Services.AddHostedService<Seller>();
await builder.Build().RunAsync();
