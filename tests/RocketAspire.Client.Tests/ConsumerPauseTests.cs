using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class ConsumerPauseTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_paused_topic_also_keeps_its_retries_and_others_continue()
    {
        var (orders, news) = (await Cluster.TopicAsync(queues: 1), await Cluster.TopicAsync(queues: 1));
        var isDown = true;
        RocketMQConsumer? self = null;
        await using var consumer = self = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(orders) with { Subscriptions = [orders, news] },
            (message, _) =>
            {
                Received.Add(message);
                if (message.Topic != orders || !Volatile.Read(ref isDown)) return new(ConsumeResult.Success);
                // Both topics go on to retry in the queue of the group's retry topic.
                Volatile.Read(ref self)?.PauseTopics(orders);
                return new(ConsumeResult.RetryLater);
            },
            Ct);
        await Producer.SendAsync(Message(orders, "order"), Ct);
        await Eventually.TrueAsync("the retry to wait", () => consumer.Queues.Any(static queue =>
            queue.Queue.Topic.StartsWith("%RETRY%", StringComparison.Ordinal) && queue.Cached.Count == 1));
        var deliveries = Received.Count;

        await Producer.SendAsync(Message(news, "news"), Ct);
        await Eventually.TrueAsync("the other topic's message", () => Received.Texts.Contains("news"));
        Assert.Equal(deliveries + 1, Received.Count);
        Assert.False(consumer.IsPaused);
        Assert.Equal([orders], consumer.PausedQueues.Select(static queue => queue.Topic));

        Volatile.Write(ref isDown, false);
        // It ends another pause, not this one.
        consumer.Resume();
        Assert.Single(consumer.PausedQueues);
        consumer.ResumeTopics(orders);
        await Received.HasAsync(deliveries + 2);
        Assert.Equal("order", Received.Texts[^1]);
    }

    [Fact]
    public async Task A_single_queue_can_be_paused_before_it_is_assigned()
    {
        var topic = $"Later-{Guid.NewGuid():N}";
        await using var consumer = await RocketMQConsumer.StartAsync(Cluster.Consumer(topic), Received.HandleAsync, Ct);
        var queue = new MessageQueue(topic, "broker-a", 1);
        consumer.PauseQueues(queue);
        // With the route of a topic that its first message creates, the producer would start its turn anew and fill the queues unevenly.
        await Cluster.TopicAsync(topic: topic);
        for (var i = 0; i < 8; i++) await Producer.SendAsync(Message(topic, i), Ct);

        await Received.HasAsync(6);
        await Eventually.TrueAsync("the paused queue", () => consumer.PausedQueues.Contains(queue));
        Assert.DoesNotContain(Received.Messages, message => message.Queue == queue);

        consumer.ResumeQueues(queue);
        await Received.HasAsync(8);
        Assert.Equal(2, Received.Messages.Count(message => message.Queue == queue));
    }
}
