using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class OutboxSnippets
{
    public static void Compose(IHostApplicationBuilder builder, RocketMQConsumerSettings consumer)
    {
        builder.AddRocketMQOutbox<ShopDb>("rocketmq");
        builder.AddRocketMQInbox<ShopDb>();
        builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels");
        consumer.WithoutInbox();
        builder.AddRocketMQOutbox<ShopDb>("rocketmq", outbox => outbox.PollInterval = TimeSpan.FromSeconds(5));
        builder.AddKeyedRocketMQOutbox<ShopDb>("partners");
        consumer.UseInbox<ShopDb>(message => $"placed {message.Read<OrderPlaced>().OrderId}", retention: TimeSpan.FromDays(30));
    }

    public static async Task PublishAsync(ShopDb db, string customer)
    {
        var order = new Order(Guid.CreateVersion7(), customer);
        db.Orders.Add(order);
        db.Publish(new OrderPlaced(order.Id), shardingKey: order.Customer);
        await db.SaveChangesAsync();
        db.Publish(new OrderPlaced(order.Id), delay: TimeSpan.FromDays(14));
        db.PublishTo("partners", new OrderPlaced(order.Id));
    }

    public static async Task PublishInTransactionAsync(ShopDb db, string customer)
    {
        await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            db.ChangeTracker.Clear();
            await using var transaction = await db.Database.BeginTransactionAsync();
            var order = db.Orders.Add(new Order(default, customer)).Entity;
            await db.SaveChangesAsync();
            db.Publish(new OrderPlaced(order.Id));
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        });
    }

    public static async Task<int> CountAsync(ShopDb db)
    {
        var published = await db.GetOutboxMessagesAsync();
        return published.Count;
    }

    public static async Task RepairAsync(RocketMQOutbox<ShopDb> outbox, RocketMQInbox<ShopDb> inbox, string messageId)
    {
        foreach (var failure in await outbox.GetFailuresAsync())
        {
            if (failure is { IsRefused: true, Topic: "Newsletters" }) await outbox.DiscardAsync(failure.Id);
            else await outbox.RetryAsync(failure.Id);
        }

        await inbox.ForgetAsync("parcels", messageId);
        await inbox.ForgetSinceAsync("parcels", DateTimeOffset.UtcNow.AddHours(-2));
    }

    public sealed record Order(Guid Id, string Customer);

    public sealed record Parcel(Guid Id, Guid OrderId);

    [RocketMQTopic("Orders", "placed")]
    public sealed record OrderPlaced(Guid OrderId);

    [RocketMQTopic("Parcels")]
    public sealed record ParcelPacked(Guid OrderId);

    public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        public DbSet<Order> Orders => Set<Order>();

        public DbSet<Parcel> Parcels => Set<Parcel>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.AddRocketMQTables();
        }
    }

    public sealed class ParcelHandler(ShopDb db) : IRocketMQMessageHandler<OrderPlaced>
    {
        public ValueTask<ConsumeResult> HandleAsync(OrderPlaced placed, RocketMQReceivedMessage message, CancellationToken token)
        {
            db.Parcels.Add(new Parcel(Guid.CreateVersion7(), placed.OrderId));
            db.Publish(new ParcelPacked(placed.OrderId));
            return new(ConsumeResult.Success);
        }
    }
}
