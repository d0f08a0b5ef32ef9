using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using static RocketAspire.Docs.Tests.MessageTypeSnippets;
using static RocketAspire.Docs.Tests.OutboxSnippets;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class MessagingSnippets
{
    public static void SendAndConsume(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.AddRocketMQProducer("rocketmq");
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "parcels", topic: "Orders");

        var app = builder.Build();
        app.MapPost("/orders/{item}", async (string item, IRocketMQProducer producer) =>
        {
            await producer.SendAsync("Orders", new Order(4711, item));
            return "sent";
        });
        app.Run();
    }

    public static void Pop(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.AddRocketMQConsumer<SlowHandler>("rocketmq", group: "packers", topic: "Jobs", configureSettings: consumer =>
        {
            consumer.Pop = true;
            consumer.Concurrency = 1;
        });
        builder.Build().Run();
    }

    public sealed record Order(int Number, string Item);

    public sealed class PackingHandler : IRocketMQMessageHandler<Order>
    {
        public ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            Console.WriteLine($"packed order {order.Number}: {order.Item}");
            return new(ConsumeResult.Success);
        }
    }

    public sealed class SlowHandler : IRocketMQMessageHandler
    {
        public async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            Console.WriteLine($"packing the {System.Text.Encoding.UTF8.GetString(message.Body.Span)}");
            await Task.Delay(TimeSpan.FromSeconds(30), cancellationToken);
            return ConsumeResult.Success;
        }
    }

    public sealed class PaidHandler : IRocketMQMessageHandler<OrderPaid>
    {
        public ValueTask<ConsumeResult> HandleAsync(OrderPaid paid, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            Console.WriteLine($"order {paid.OrderId} is paid: {paid.Amount}");
            return new(ConsumeResult.Success);
        }
    }

    public sealed class TransactionStep(ShopDb db)
    {
        public async Task<T> RunAsync<T>(Func<Task<T>> next, CancellationToken token)
        {
            // The inbox has begun a transaction, and will save and commit it.
            if (db.Database.CurrentTransaction is not null) return await next();

            await using var transaction = await db.Database.BeginTransactionAsync(token);
            var response = await next();
            await db.SaveChangesAsync(token);
            await transaction.CommitAsync(token);
            return response;
        }
    }
}
