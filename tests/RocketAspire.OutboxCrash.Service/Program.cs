using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.OutboxCrash.Service;

var builder = Host.CreateApplicationBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Microsoft.EntityFrameworkCore", LogLevel.None)
    .AddSimpleConsole(static console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss "));

// A pool of contexts with a retrying execution strategy.
builder.AddNpgsqlDbContext<SalesDb>("shop");
builder.AddRocketMQOutbox<SalesDb>("rocketmq", static outbox => outbox.LeaseTime = outbox.MaxRetryDelay = TimeSpan.FromSeconds(2));
builder.AddRocketMQInbox<SalesDb>();
builder.AddRocketMQConsumer<Packer, Sold>("rocketmq", "packers", static consumer => consumer.Concurrency = 6);
builder.AddRocketMQBatchConsumer<Notifier, Packed>("rocketmq", "notifiers", static consumer => consumer.Concurrency = 4);
builder.Services.AddHostedService<Seller>();
await builder.Build().RunAsync();
