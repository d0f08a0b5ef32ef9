using System.Text;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A topic is deleted and created again under a running consumer, so that its queues begin at offset 0 again.</summary>
public sealed class RecreatedTopicTests
{
    /// <param name="count">The new messages: fewer than the ten old ones, as many, or more.</param>
    /// <param name="throughProxy">The consumer connects to a proxy.</param>
    /// <param name="isRestarted">The consumer starts at the group's progress, and has fetched none of the old messages.</param>
    [Theory]
    [InlineData(5, false, false)]
    [InlineData(10, false, false)]
    [InlineData(15, false, true)]
    [InlineData(15, true, false)]
    public async Task The_consumer_receives_each_new_message_once(int count, bool throughProxy, bool isRestarted)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        var options = cluster.Consumer(topic) with { PollTimeout = TimeSpan.FromSeconds(1), PersistInterval = TimeSpan.FromSeconds(0.1) };
        if (throughProxy) options = options with { NameServers = $"{(await cluster.StartProxyAsync()).RemotingEndpoint}" };
        var received = new Received();
        var old = await SendAsync(cluster, topic, "old", 10);
        if (isRestarted)
        {
            await using var earlier = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
            await received.HasAsync(10);
        }

        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        await received.HasAsync(10);
        // The pause keeps the consumer from seeing the empty queue, as a pull that an Apache broker holds does.
        consumer.Pause();
        await cluster.Admin.Topics.DeleteAsync(topic, Ct);
        await cluster.TopicAsync(queues: 1, topic);
        var later = await SendAsync(cluster, topic, "new", count);
        consumer.Resume();

        await received.HasAsync(10 + count);
        await Eventually.TrueAsync(
            "progress at the new end", async () => await cluster.ProgressAsync(options.Group, new(topic, "broker-a", 0)) == count);
        Assert.Equal(old.Concat(later).Order(), received.Texts.Order());
    }

    [Fact]
    public async Task A_queue_that_returns_with_the_old_offset_of_the_group_is_read_from_its_start()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9");
        var topic = await cluster.TopicAsync(queues: 1);
        var (options, received) = (cluster.Consumer(topic), new Received());
        await SendAsync(cluster, topic, "old", 10);
        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        await received.HasAsync(10);
        await consumer.UnsubscribeAsync(topic, Ct);
        await Eventually.TrueAsync("the queue's release", () => consumer.Assignment.All(queue => queue.Topic != topic));

        await cluster.Admin.Topics.DeleteAsync(topic, Ct);
        await cluster.TopicAsync(queues: 1, topic);
        await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, options.Group, 10, Ct);
        var later = await SendAsync(cluster, topic, "new", 15);
        await consumer.SubscribeAsync(topic, Ct);

        await Eventually.TrueAsync("all new messages", () => !later.Except(received.Texts).Any());
        Assert.Equal(later.Order(), received.Texts.Where(later.Contains).Order());
    }

    private static async Task<List<string>> SendAsync(EmbeddedCluster cluster, string topic, string name, int count)
    {
        var texts = Enumerable.Range(0, count).Select(i => $"{name}{i}").ToList();
        var sender = new MessageSender(cluster.Connection);
        foreach (var text in texts)
            await sender.SendAsync(cluster.Address(), new(topic, "broker-a", 0), new(topic, Encoding.UTF8.GetBytes(text)), Ct);
        // A consumer knows a new queue by its later store times, and a busy machine can keep the test's clock in one millisecond.
        await TestClock.DelayAsync(TimeSpan.FromMilliseconds(1));
        return texts;
    }
}
