using System.Collections.Concurrent;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class ConsumerTests : OnEmbeddedCluster
{
    [Fact]
    public async Task In_order_a_failure_holds_up_its_queue_only()
    {
        var topic = await Cluster.TopicAsync(queues: 2);
        var options = Cluster.Consumer(topic) with { Orderly = true, SuspendTime = TimeSpan.FromMilliseconds(100) };
        foreach (var i in Enumerable.Range(0, 10))
        {
            await Producer.SendAsync(Message(topic, i), new(topic, "broker-a", 0), Ct);
            await Producer.SendAsync(Message(topic, 100 + i), new(topic, "broker-a", 1), Ct);
        }

        var (calls, mayPass) = (0, false);
        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            if (Received.Text(message) == "3") Interlocked.Increment(ref calls);
            if (Received.Text(message) == "3" && !Volatile.Read(ref mayPass)) return new(ConsumeResult.Suspend);
            if (Received.Text(message) == "5" && message.ReconsumeTimes == 0) throw new InvalidOperationException("first time");
            return Received.HandleAsync(message, default);
        }, Ct);

        await Received.HasAsync(13);
        await Eventually.TrueAsync("a second attempt", () => Volatile.Read(ref calls) > 1);
        Volatile.Write(ref mayPass, true);

        await Received.HasAsync(20);
        Assert.Equal(Enumerable.Range(0, 10), Received.Texts.Select(int.Parse).Where(static i => i < 100));
        Assert.Equal(Enumerable.Range(100, 10), Received.Texts.Select(int.Parse).Where(static i => i >= 100));
    }

    [Fact]
    public async Task Order_holds_while_members_come_and_go()
    {
        var topic = await Cluster.TopicAsync(queues: 4);
        var options = Cluster.Consumer(topic) with { Orderly = true };
        var running = new ConcurrentDictionary<int, int>();
        var together = 0;

        async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken ct)
        {
            if (running.AddOrUpdate(message.Queue.QueueId, 1, static (_, n) => n + 1) > 1) Interlocked.Increment(ref together);
            await TestClock.DelayAsync(TimeSpan.FromMilliseconds(2));
            Received.Add(message);
            running.AddOrUpdate(message.Queue.QueueId, 0, static (_, n) => n - 1);
            return ConsumeResult.Success;
        }

        await using var first = await RocketMQConsumer.StartAsync(options, HandleAsync, Ct);
        for (var i = 0; i < 160; i++)
        {
            await Producer.SendAsync(Message(topic, i) with { ShardingKey = $"{i % 7}" }, Ct);
            if (i == 60)
            {
                await using var second = await RocketMQConsumer.StartAsync(options, HandleAsync, Ct);
                await Eventually.TrueAsync("the second has queues", () => second.Assignment.Any(queue => queue.Topic == topic));
            }
        }

        await Eventually.TrueAsync("all of them", () => Received.Texts.Distinct().Count() == 160);
        Assert.Equal(0, together);
        foreach (var key in Enumerable.Range(0, 7))
        {
            var numbers = Received.Texts.Select(int.Parse).Where(i => i % 7 == key).Distinct().ToList();
            Assert.Equal(numbers.Order(), numbers);
        }
    }

    [Fact]
    public async Task A_wrong_filter_fails_the_start_with_advice()
    {
        var topic = await Cluster.TopicAsync();
        var wrong = Cluster.Consumer(topic) with { Subscriptions = [TopicSubscription.Sql(topic, "n >")] };
        var e = await Assert.ThrowsAsync<RocketMQResponseException>(
            () => RocketMQConsumer.StartAsync(wrong, new Received().HandleAsync, Ct).AsTask());
        Assert.Equal(ResponseCode.SubscriptionParseFailed, e.Code);
        Assert.Contains("filter", e.Advice);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_broadcasting_consumer_logs_the_dead_letter_that_it_drops(bool isOrderly)
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        var sent = await Producer.SendAsync(Message(topic, 1), Ct);
        var options = Cluster.Consumer(topic, "all") with { MessageModel = MessageModel.Broadcasting, Orderly = isOrderly };

        await using var consumer = await RocketMQConsumer.StartAsync(
            options with { LoggerFactory = Logs }, static (_, _) => new(ConsumeResult.DeadLetter), Ct);

        await Eventually.TrueAsync("a warning", () => Logs.Contains($"The handler failed for message {sent.MessageId}"));
    }
}
