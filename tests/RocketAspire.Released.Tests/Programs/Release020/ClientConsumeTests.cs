using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release020;

public sealed class ClientConsumeTests
{
    private static readonly RocketMQTestServerOptions Patient = new() { WaitTimeout = TimeSpan.FromMinutes(1) };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_service_handles_the_messages_with_its_tag_whatever_order_its_group_declares(bool isOrdered)
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await rocketmq.CreateGroupAsync("parcels", isOrdered, cancellationToken: Ct);
        var packed = new ConcurrentQueue<Order>();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:rocketmq"] = rocketmq.ConnectionString;
        builder.Services.AddSingleton(packed);
        builder.AddRocketMQProducer("rocketmq");
        builder.AddRocketMQConsumer<Packing, Order>("rocketmq", group: "parcels", topic: "Orders", tags: "paid");
        using var host = builder.Build();
        await host.StartAsync(Ct);

        var producer = host.Services.GetRequiredService<IRocketMQProducer>();
        await producer.SendAsync(RocketMQMessage.Of("Orders", new Order(1)) with { Tag = "open" }, Ct);
        await producer.SendAsync(RocketMQMessage.Of("Orders", new Order(2)) with { Tag = "paid" }, Ct);
        await rocketmq.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        await host.StopAsync(Ct);

        Assert.Equal([new Order(2)], packed);
    }

    [Fact]
    public async Task An_orderly_consumer_repeats_a_failed_message_before_the_next_one()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        for (var step = 1; step <= 3; step++) await rocketmq.SendAsync(RocketMQMessage.Of("Orders", step) with { ShardingKey = "ann" }, Ct);
        var seen = new ConcurrentQueue<int>();
        var options = new RocketMQConsumerOptions
        {
            NameServers = rocketmq.ConnectionString,
            Group = "parcels",
            Subscriptions = ["Orders"],
            Orderly = true,
            SuspendTime = TimeSpan.FromMilliseconds(10),
        };

        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            seen.Enqueue(message.Read<int>());
            return new(seen.Count == 2 ? ConsumeResult.Suspend : ConsumeResult.Success);
        }, Ct);
        await rocketmq.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);

        Assert.Equal([1, 2, 2, 3], seen);
    }

    [Fact]
    public async Task A_receiver_completes_a_message()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await rocketmq.SendAsync(RocketMQMessage.Of("Orders", new Order(7)), Ct);
        await using var receiver = await RocketMQReceiver.StartAsync(
            new() { NameServers = rocketmq.ConnectionString, Group = "parcels", Subscriptions = ["Orders"] }, Ct);

        var message = Assert.Single(await receiver.ReceiveAsync(1, TimeSpan.FromMinutes(1), Ct));
        await receiver.CompleteAsync(message, Ct);

        await rocketmq.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        Assert.Equal(new Order(7), message.Read<Order>());
    }

    private sealed record Order(int Number);

    private sealed class Packing(ConcurrentQueue<Order> packed) : IRocketMQMessageHandler<Order>
    {
        public ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            packed.Enqueue(order);
            return new(ConsumeResult.Success);
        }
    }
}
