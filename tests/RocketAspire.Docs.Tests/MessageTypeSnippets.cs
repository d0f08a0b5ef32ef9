using System.Data.Common;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class MessageTypeSnippets
{
    public static async Task SendAsync(RocketMQProducer producer)
    {
        await producer.SendAsync(new OrderPaid("4711", 99));
        await producer.SendAsync(producer.CreateMessage(new OrderCancelled("4712")) with { ShardingKey = "4712" });
    }

    public static void Compose<PaidHandler, CancelHandler>(IHostApplicationBuilder builder)
        where PaidHandler : class, IRocketMQMessageHandler<OrderPaid>
        where CancelHandler : class, IRocketMQMessageHandler<OrderCancelled>
    {
        builder.AddRocketMQConsumer<PaidHandler, OrderPaid>("rocketmq", group: "shop");
        builder.AddRocketMQConsumer<CancelHandler, OrderCancelled>("rocketmq", group: "shop");

        builder.AddRocketMQConsumer<PaidHandler, OrderPaid>("rocketmq", group: "shop", topic: "Orders", tags: "paid");

        builder.AddRocketMQConsumer<PaidHandler, OrderPaid>("shop");
        builder.AddRocketMQConsumer<CancelHandler, OrderCancelled>("shop");

        builder.AddRocketMQConsumer<PaidHandler, OrderPaid>("shop", consumer => consumer.Use<InTransaction>());
    }

    [RocketMQTopic("Orders", "paid")]
    public sealed record OrderPaid(string OrderId, decimal Amount);

    [RocketMQTopic("Orders", "cancelled")]
    public sealed record OrderCancelled(string OrderId);

    public sealed class InTransaction(DbConnection database) : IRocketMQMiddleware
    {
        public async ValueTask<ConsumeResult> InvokeAsync(
            RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken cancellationToken)
        {
            await database.OpenAsync(cancellationToken);
            await using var transaction = await database.BeginTransactionAsync(cancellationToken);
            var result = await next(context, cancellationToken);
            if (result.Action == ConsumeAction.Success) await transaction.CommitAsync(cancellationToken);
            return result;
        }
    }
}
