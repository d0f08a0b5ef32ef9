using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class ConsumingSnippets
{
    public static void Register(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "parcels", topic: "Orders");
    }

    public static void Filter(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "parcels", topic: "Orders", tags: "paid || gift");
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", configureSettings: consumer =>
        {
            consumer.Group = "customs";
            consumer.Subscriptions.Add(new() { Topic = "Orders", Expression = "region = 'eu' AND amount > 100", ExpressionType = "SQL92" });
        });
    }

    public static void Limit(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "parcels", topic: "Orders", configureSettings: consumer =>
        {
            consumer.Concurrency = 4;
            consumer.ConsumeTimeout = TimeSpan.FromMinutes(1);
        });
    }

    public static ConsumeResult Retry(RocketMQReceivedMessage message)
    {
        if (message.ReconsumeTimes >= 5) return ConsumeResult.DeadLetterBecause("the warehouse stays closed");
        return ConsumeResult.RetryAfter(TimeSpan.FromMinutes(10));
    }

    public static void ReadDeadLetters(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<ReviewHandler>("rocketmq", group: "parcels-review", topic: "%DLQ%parcels");
    }

    public static void KeepOrder(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "parcels", topic: "Orders",
            configureSettings: consumer => consumer.Orderly = true);
    }

    public static void Batch(WebApplicationBuilder builder)
    {
        builder.AddRocketMQBatchConsumer<OrderArchive, Order>("rocketmq", group: "archive", topic: "Orders");
    }

    public static void StartAtFirst(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "parcels", topic: "Orders",
            configureSettings: consumer => consumer.ConsumeFromWhere = ConsumeFromWhere.NewOnly);
    }

    public static void Broadcast(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "screens", topic: "Orders",
            configureSettings: consumer => consumer.Broadcasting = true);
    }

    public static void Stop(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<PackingHandler, Order>("rocketmq", group: "parcels", topic: "Orders",
            configureOptions: (_, options) => options with { StopGrace = TimeSpan.FromSeconds(25) });
    }

    public static async Task WaitAsync(IRocketMQConsumers consumers, CancellationToken token)
    {
        foreach (var consumer in consumers.Running) await consumer.WaitUntilAssignedAsync(token);
    }

    public static async Task<object> TestAsync(IWarehouse fake)
    {
        var order = new Order(4711, "lamp");
        var message = RocketMQReceivedMessage.Create(RocketMQMessage.Of("Orders", order), reconsumeTimes: 2);
        var result = await new PackingHandler(fake).HandleAsync(order, message, CancellationToken.None);
        return result;
    }

    public interface IWarehouse
    {
        Task PackAsync(Order order, CancellationToken cancellationToken);
    }

    public sealed class ReviewHandler : IRocketMQMessageHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            new(ConsumeResult.Success);
    }

    public sealed class PackingHandler(IWarehouse warehouse) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await warehouse.PackAsync(order, cancellationToken);
            return ConsumeResult.Success;
        }
    }
}
