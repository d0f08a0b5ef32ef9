using DotNetCore.CAP;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.OutboxBench;

/// <summary>The same service with each library: a transaction stores an order and its event, and a handler stores a parcel.</summary>
internal static class Contestants
{
    public static readonly string[] Names = ["cap", "cap-parallel", "outbox", "inbox", "inbox-batches"];

    private const byte Handlers = 16;

    /// <summary>Adds the library, and returns the function that places an order in a scope.</summary>
    public static Func<IServiceProvider, OrderPlaced, Task> Add(HostApplicationBuilder builder, string name, string topic)
    {
        if (name.StartsWith("cap", StringComparison.Ordinal)) return AddCap(builder, name == "cap-parallel", topic);
        builder.AddRocketMQOutbox<ShopDb>("rocketmq");
        if (name == "inbox-batches") builder.AddRocketMQBatchConsumer<Packer, OrderPlaced>("rocketmq", Configure);
        else builder.AddRocketMQConsumer<Packer, OrderPlaced>("rocketmq", Configure);
        return (services, placed) =>
        {
            var db = services.GetRequiredService<ShopDb>();
            db.Add(new Order(placed.Id));
            db.Publish(RocketMQMessage.Of(topic, placed));
            return db.SaveChangesAsync();
        };

        void Configure(RocketMQConsumerSettings consumer)
        {
            (consumer.Group, consumer.Concurrency) = (topic, Handlers);
            consumer.Subscriptions.Add(new() { Topic = topic });
            // Outside of the inbox, so that a message counts only after its commit.
            consumer.Use(static async (call, next, token) =>
            {
                var result = await next(call, token);
                foreach (var message in call.Messages) call.Services.GetRequiredService<Arrivals>().Add(message.Read<OrderPlaced>());
                return result;
            });
            if (name != "outbox") consumer.UseInbox<ShopDb>();
            else consumer.Use(SaveAsync);
        }
    }

    private static async ValueTask<ConsumeResult> SaveAsync(
        RocketMQHandlerContext call, RocketMQHandlerDelegate next, CancellationToken token)
    {
        var result = await next(call, token);
        await call.Services.GetRequiredService<ShopDb>().SaveChangesAsync(token);
        return result;
    }

    private static Func<IServiceProvider, OrderPlaced, Task> AddCap(HostApplicationBuilder builder, bool isParallel, string topic)
    {
        if (isParallel) builder.Services.AddTransient<ParallelCapPacker>();
        else builder.Services.AddTransient<CapPacker>();
        builder.Services.AddCap(cap =>
        {
            cap.UseEntityFramework<ShopDb>();
            cap.UseRocketMQ("rocketmq");
            (cap.TopicNamePrefix, cap.EnablePublishParallelSend) = (topic, isParallel);
        });
        return static async (services, placed) =>
        {
            var (db, events) = (services.GetRequiredService<ShopDb>(), services.GetRequiredService<ICapPublisher>());
            await using var transaction = db.Database.BeginTransaction(events);
            db.Add(new Order(placed.Id));
            await db.SaveChangesAsync();
            await events.PublishAsync("placed", placed);
            await transaction.CommitAsync();
        };
    }

    private static async Task PackAsync(ShopDb db, Arrivals arrivals, OrderPlaced placed)
    {
        db.Add(new Parcel(0, placed.Id));
        await db.SaveChangesAsync();
        arrivals.Add(placed);
    }

    internal sealed class Packer(ShopDb db) : IRocketMQMessageHandler<OrderPlaced>, IRocketMQBatchHandler<OrderPlaced>
    {
        public ValueTask<ConsumeResult> HandleAsync(
            OrderPlaced payload, RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            HandleAsync([payload], [message], cancellationToken);

        public ValueTask<ConsumeResult> HandleAsync(
            IReadOnlyList<OrderPlaced> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
        {
            db.AddRange(payloads.Select(static placed => new Parcel(0, placed.Id)));
            return new(ConsumeResult.Success);
        }
    }

    internal sealed class CapPacker(ShopDb db, Arrivals arrivals) : ICapSubscribe
    {
        [CapSubscribe("placed")]
        public Task HandleAsync(OrderPlaced placed) => PackAsync(db, arrivals, placed);
    }

    internal sealed class ParallelCapPacker(ShopDb db, Arrivals arrivals) : ICapSubscribe
    {
        [CapSubscribe("placed", GroupConcurrent = Handlers)]
        public Task HandleAsync(OrderPlaced placed) => PackAsync(db, arrivals, placed);
    }
}
