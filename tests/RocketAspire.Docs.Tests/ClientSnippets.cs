using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.ServiceDefaults;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class ClientSnippets
{
    public static void Compose(WebApplicationBuilder builder)
    {
        builder.AddServiceDefaults();
        builder.AddRocketMQProducer("rocketmq");
        builder.AddRocketMQConsumer<ParcelHandler>("rocketmq", consumer =>
        {
            consumer.Group = "parcels";
            consumer.Subscriptions.Add(new RocketMQSubscriptionSettings { Topic = "Orders", Expression = "paid || gift" });
        });
    }

    public static void ComposeWithPayloads(WebApplicationBuilder builder)
    {
        builder.AddRocketMQConsumer<OrderHandler, Order>("rocketmq", group: "parcels", topic: "Orders", tags: "paid || gift");
        builder.AddRocketMQBatchConsumer<OrderArchive, Order>("rocketmq", group: "archive", topic: "Orders");
    }

    public static void ComposeWithTransactions(WebApplicationBuilder builder)
    {
        builder.AddRocketMQProducer("orders");
        builder.AddRocketMQConsumer<ParcelHandler>("parcels");
        builder.AddRocketMQProducer("rocketmq", configureOptions: (services, options) => options with
        {
            TransactionChecker = async (half, token) =>
                await services.GetRequiredService<OrderStore>().DecideAsync(half.Keys[0], commits: false, token)
                    ? TransactionState.Commit
                    : TransactionState.Rollback,
        });
    }

    public static async Task<object> SendInTransactionAsync(RocketMQProducer producer, OrderStore store, string order, byte[] body)
    {
        var result = await producer.SendInTransactionAsync(new RocketMQMessage("Orders", body) { Keys = [order] }, async (id, token) =>
            await store.DecideAsync(order, commits: true, token) ? TransactionState.Commit : TransactionState.Rollback
        );
        return result;
    }

    public static async Task StartAsync()
    {
        await using var sender = await RocketMQProducer.StartAsync(
            new RocketMQProducerOptions { NameServers = "127.0.0.1:9876;127.0.0.1:9877", Group = "shop" }
        );
        await using var consumer = await RocketMQConsumer.StartAsync(
            new RocketMQConsumerOptions { NameServers = "127.0.0.1:9876", Group = "parcels", Subscriptions = ["Orders"], Orderly = true },
            (message, token) => ValueTask.FromResult(ConsumeResult.Success));
    }

    public static async Task ControlAsync(RocketMQConsumer consumer, CancellationToken stop)
    {
        await consumer.WaitUntilAssignedAsync(stop); // messages sent from now on arrive
        consumer.Pause(); // the database is unavailable
        consumer.Resume();
        await consumer.SubscribeAsync("Refunds", stop);
        await consumer.UnsubscribeAsync("Refunds", stop);
    }

    public static void PauseGroup(IRocketMQConsumers consumers)
    {
        consumers.Pause("parcels");
        consumers.Resume("parcels");
    }

    public static async Task ReadAsync(CancellationToken stop)
    {
        await using var reader = await RocketMQLitePullConsumer.StartAsync(
            new RocketMQLitePullOptions { NameServers = "127.0.0.1:9876", Group = "audit", Subscriptions = ["Orders"] }
        );
        await foreach (var message in reader.ReadAllAsync(stop)) Console.WriteLine(message.MessageId);
    }

    public static async Task<object> AdministerAsync(RocketMQAdmin admin)
    {
        await admin.Topics.CreateOrUpdateAsync(new TopicConfig { TopicName = "Orders", ReadQueueNums = 8, WriteQueueNums = 8 });
        var backlog = (await admin.Groups.GetProgressAsync("parcels")).Backlog;
        await admin.Groups.ResetOffsetsAsync("Orders", "parcels", DateTimeOffset.UtcNow.AddHours(-1));
        return backlog;
    }

    public static async Task<object> LookAsync()
    {
        await using var connection = RocketMQConnection.Create("127.0.0.1:9876");
        var cluster = await new RocketMQAdmin(connection).GetClusterInfoAsync();
        return cluster;
    }
}

public sealed class ParcelHandler(RocketMQProducer producer) : IRocketMQMessageHandler
{
    public async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        await producer.SendAsync(new RocketMQMessage("Parcels", message.Body) { Keys = message.Keys }, cancellationToken);
        return ConsumeResult.Success;
    }
}

public sealed class TenantInterceptor : ISendInterceptor, IDeliveryInterceptor
{
    private static readonly AsyncLocal<string?> Tenant = new();

    public void BeforeSend(SendContext send) => send.SetProperty("tenant", Tenant.Value ?? "none");

    public void BeforeDelivery(DeliveryContext delivery) => Tenant.Value = delivery.Messages[0].Property("tenant");
}

/// <summary>The reader's own.</summary>
internal abstract class OrderStore
{
    public abstract ValueTask<bool> DecideAsync(string order, bool commits, CancellationToken cancellationToken);
}

public sealed record Order(int Number, string Item);

public sealed class OrderArchive : IRocketMQBatchHandler<Order>
{
    public async ValueTask<ConsumeResult> HandleAsync(
        IReadOnlyList<Order> orders, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
    {
        await Console.Out.WriteLineAsync($"{orders.Count} orders from {messages[0].Queue}");
        return ConsumeResult.Success;
    }
}

public sealed class OrderHandler(IRocketMQProducer producer) : IRocketMQMessageHandler<Order>
{
    public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        await producer.SendAsync(message.ToMessage("Parcels"), cancellationToken);
        return ConsumeResult.Success;
    }
}
