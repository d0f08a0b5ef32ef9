using Microsoft.Extensions.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Contract;

public sealed class QueueHandlerTests() : HandlerContract(isOrdered: false, pops: false);

public sealed class OrderedQueueHandlerTests() : HandlerContract(isOrdered: true, pops: false);

public sealed class PopHandlerTests() : HandlerContract(isOrdered: false, pops: true);

public sealed class OrderedPopHandlerTests() : HandlerContract(isOrdered: true, pops: true);

public sealed class BatchHandlerTests() : HandlerContract(isOrdered: false, pops: false, hasBatches: true);

/// <summary>For a group with a handler for each type. With batches, one of them still takes single messages.</summary>
public abstract class HandlerContract(bool isOrdered, bool pops, bool hasBatches = false) : RetryContract(isOrdered)
{
    private TimeSpan? _timeout;

    [Fact]
    public async Task A_dead_letter_names_the_exception_the_timeout_or_the_unreadable_body()
    {
        await using var shop = await Shop.OpenAsync();
        (MaxRetries, _timeout) = (0, TimeSpan.FromSeconds(2));
        await shop.StartAsync(Add, static (received, token) =>
            received is Paid ? Task.Delay(Eventually.LongestHold, token) : throw new InvalidOperationException("no stock"));
        await shop.SendAsync(new Paid(1), new Cancelled(2));
        await shop.Producer.SendAsync("Refunds", "{"u8.ToArray(), Ct);
        var reasons = (await shop.DeadLettersAsync(3)).ToDictionary(static dead => dead.Tag ?? "", static dead => dead.DeadLetterReason);
        Assert.Equal("TimeoutException: the handler exceeded the ConsumeTimeout of 00:00:02", reasons["paid"]);
        Assert.Equal("InvalidOperationException: no stock", reasons["cancelled"]);
        Assert.StartsWith("the body can't be read as Refunded", reasons[""]);
    }

    protected override void Add(HostApplicationBuilder builder)
    {
        if (hasBatches)
        {
            builder.AddRocketMQBatchConsumer<Handler<Paid>, Paid>("rocketmq", Shop.Group);
            builder.AddRocketMQBatchConsumer<Handler<Refunded>, Refunded>("rocketmq", Shop.Group);
        }
        else
        {
            builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", Shop.Group);
            builder.AddRocketMQConsumer<Handler<Refunded>, Refunded>("rocketmq", Shop.Group);
        }

        builder.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>(
            "rocketmq", Shop.Group,
            group => (group.Orderly, group.Pop, group.MaxReconsumeTimes, group.ConsumeTimeout) = (IsOrdered, pops, MaxRetries, _timeout),
            static (_, options) => options with { StopGrace = TimeSpan.FromSeconds(0.2), SuspendTime = TimeSpan.FromSeconds(0.1) });
    }
}
