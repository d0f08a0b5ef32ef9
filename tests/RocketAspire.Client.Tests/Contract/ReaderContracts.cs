using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Client.Tests.Contract;

public sealed class UnorderedReceiverTests() : ReceiverContract(isOrdered: false);

public sealed class OrderedReceiverTests() : ReceiverContract(isOrdered: true);

/// <summary>For a receiver with three loops.</summary>
public abstract class ReceiverContract(bool isOrdered) : RetryContract(isOrdered)
{
    protected override string[] Operations => ["process", "settle"];

    protected override void Add(HostApplicationBuilder builder)
    {
        builder.AddRocketMQReceiver(
            "rocketmq", group => (group.Group, group.Orderly, group.MaxReconsumeTimes) = (Shop.Group, IsOrdered, MaxRetries),
            static (_, options) => options with { Subscriptions = ["Orders", "Refunds"] });
        builder.Services.AddHostedService(static services => new Reader(stop => Task.WhenAll(Enumerable.Range(0, 3).Select(_ =>
            ReadAsync(services.GetRequiredService<RocketMQReceiver>(), services.GetRequiredService<Work>(), stop)))));
    }

    private static async Task ReadAsync(RocketMQReceiver receiver, Work work, CancellationToken stop)
    {
        await foreach (var message in receiver.ReadAllAsync(stop))
        {
            var working = work(Reader.EventOf(message), stop);
            await Task.WhenAny(working);
            stop.ThrowIfCancellationRequested();
            try
            {
                if (working.IsCompletedSuccessfully) await receiver.CompleteAsync(message, stop);
                else await receiver.RetryAfterAsync(message, TimeSpan.Zero, stop);
            }
            catch (RocketMQException e) when (e.IsTransient)
            {
                // The message comes again.
            }
        }
    }
}

public sealed class PullingConsumerTests() : ConsumerContract(isOrdered: true)
{
    protected override void Add(HostApplicationBuilder builder)
    {
        // This consumer has no registration, and only a registration connects the process's clients to OpenTelemetry's baggage.
        builder.AddRocketMQProducer("rocketmq");
        var options = new RocketMQLitePullOptions
        {
            NameServers = builder.Configuration.GetConnectionString("rocketmq")!,
            Group = Shop.Group,
            Subscriptions = ["Orders", "Refunds"],
            Serializer = Shop.SnakeCase,
        };
        builder.Services.AddHostedService(services => new Reader(async stop =>
        {
            var work = services.GetRequiredService<Work>();
            await using var consumer = await RocketMQLitePullConsumer.StartAsync(options, stop);
            await foreach (var message in consumer.ReadAllAsync(stop)) await work(Reader.EventOf(message), stop);
        }));
    }
}

internal sealed class Reader(Func<CancellationToken, Task> read) : BackgroundService
{
    public static ShopEvent EventOf(RocketMQReceivedMessage message) => (message.Topic, message.Tag) switch
    {
        ("Orders", "paid") => message.Read<Paid>(),
        ("Orders", "cancelled") => message.Read<Cancelled>(),
        _ => message.Read<Refunded>(),
    };

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => read(stoppingToken);
}
