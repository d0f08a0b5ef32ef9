using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.OutboxBench.Services;

/// <summary>Our outbox and inbox, with their default settings.</summary>
internal sealed class OurService(InstanceSettings settings) : IShopService
{
    private const int Queues = 4;

    public void AddTo(HostApplicationBuilder builder)
    {
        settings.AddContext<OutboxDb>(builder.Services);
        builder.AddRocketMQAdmin("rocketmq");
        builder.AddRocketMQOutbox<OutboxDb>("rocketmq");
        if (settings.Library == Library.OursWithBatches) builder.AddRocketMQBatchConsumer<Packer, OrderPlaced>("rocketmq", Configure);
        else builder.AddRocketMQConsumer<Packer, OrderPlaced>("rocketmq", Configure);
    }

    public async Task StartAsync(IHost host)
    {
        var topic = new TopicConfig { TopicName = settings.Name, ReadQueueNums = Queues, WriteQueueNums = Queues };
        await host.Services.GetRequiredService<RocketMQAdmin>().Topics.CreateOrUpdateAsync(topic);
        await host.StartAsync();
    }

    public Task PlaceAsync(IServiceProvider scope, Order order, OrderPlaced placed)
    {
        var db = scope.GetRequiredService<OutboxDb>();
        db.Add(order);
        db.Publish(RocketMQMessage.Of(settings.Name, placed));
        return db.SaveChangesAsync();
    }

    private void Configure(RocketMQConsumerSettings consumer)
    {
        consumer.Group = settings.Name;
        consumer.Subscriptions.Add(new() { Topic = settings.Name });
        consumer.UseInbox<OutboxDb>();
    }

    private sealed class Packer(OutboxDb db, OpenOrders open) : IRocketMQMessageHandler<OrderPlaced>, IRocketMQBatchHandler<OrderPlaced>
    {
        public ValueTask<ConsumeResult> HandleAsync(
            OrderPlaced payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            open.Pack(db, payload);
            return new(ConsumeResult.Success);
        }

        public ValueTask<ConsumeResult> HandleAsync(
            IReadOnlyList<OrderPlaced> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
        {
            foreach (var payload in payloads) open.Pack(db, payload);
            return new(ConsumeResult.Success);
        }
    }
}
