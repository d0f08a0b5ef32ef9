namespace RocketAspire.Client.Tests;

public sealed class SubscriptionChangeTests : OnEmbeddedCluster
{
    [Fact]
    public async Task Another_filter_applies_to_all_messages_after_the_change()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { Subscriptions = [TopicSubscription.Tags(topic, "a")] }, Received.HandleAsync, Ct);
        await Producer.SendAsync(Message(topic, "a1", "a"), Ct);
        await Received.HasAsync(1);

        await consumer.SubscribeAsync(TopicSubscription.Sql(topic, "TAGS = 'b'"), Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        await Producer.SendAsync(Message(topic, "a2", "a"), Ct);
        await Producer.SendAsync(Message(topic, "b1", "b"), Ct);

        await Received.HasAsync(2);
        Assert.Equal(["a1", "b1"], Received.Texts);
    }

    [Fact]
    public async Task A_filter_that_brokers_refuse_changes_nothing()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await using var consumer = await RocketMQConsumer.StartAsync(Cluster.Consumer(topic), Received.HandleAsync, Ct);

        await Assert.ThrowsAsync<RocketMQResponseException>(() =>
            consumer.SubscribeAsync(TopicSubscription.Sql(topic, "a = = b"), Ct).AsTask());

        await Producer.SendAsync(Message(topic, 1), Ct);
        await Received.HasAsync(1);
        Assert.Equal(["1"], Received.Texts);
    }
}
