using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Where consumers begin when what they were told of a queue isn't there, or isn't true any more.</summary>
public sealed class ConsumerStartTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_missing_topic_is_reported_once_and_waited_for()
    {
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer("Mistyped") with
            {
                LoggerFactory = Logs,
            },
            Received.HandleAsync,
            Ct
        );

        await Eventually.TrueAsync("a word about the topic", () => Logs.Contains("Topic Mistyped doesn't exist"));

        await Producer.SendAsync(Message("Mistyped", "first"), Ct);
        await Eventually.TrueAsync("its first message", () => Received.Texts.Contains("first"));
        Assert.Single(Logs.ToString().Split('\n'), static line => line.Contains("doesn't exist", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(MessageModel.Clustering)]
    [InlineData(MessageModel.Broadcasting)]
    public async Task A_consumer_that_stops_before_anything_came_misses_nothing_meanwhile(MessageModel model)
    {
        using var folder = new TemporaryFolder();
        var topic = await Cluster.TopicAsync(queues: 1);
        await Producer.SendAsync(Message(topic, "old"), Ct);
        await Cluster.ReadAsync(topic, 1);
        var options = Cluster.Consumer(topic) with
        {
            MessageModel = model,
            ConsumeFromWhere = ConsumeFromWhere.LastOffset,
            OffsetFile = folder["offsets.json"],
            PollTimeout = TimeSpan.FromMinutes(1),
        };
        await using (var first = await RocketMQConsumer.StartAsync(options, Received.HandleAsync, Ct))
            await Eventually.TrueAsync("a pull that its broker holds", () => Pulled(first) > 0);

        await Producer.SendAsync(Message(topic, "meanwhile"), Ct);
        await using var second = await RocketMQConsumer.StartAsync(options, Received.HandleAsync, Ct);

        await Eventually.TrueAsync("what was sent meanwhile", () => Received.Texts.Contains("meanwhile"));
        Assert.Equal(Received.Count, Received.Texts.Distinct().Count());

        long Pulled(RocketMQConsumer consumer) =>
            consumer
                .Client.Groups.Consumer(options.Group)!
                .RunningInfo()
                .Queues.Where(pair => pair.Key.Topic == topic)
                .Select(static pair => pair.Value.LastPullTimestamp)
                .FirstOrDefault();
    }

    [Fact]
    public async Task Progress_outside_of_a_queue_is_put_right()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        for (var i = 0; i < 3; i++) await Producer.SendAsync(Message(topic, i), Ct);
        await Cluster.ReadAsync(topic, 3);
        var options = Cluster.Consumer(topic) with { PersistInterval = TimeSpan.FromMilliseconds(100) };
        await Cluster.Admin.Groups.CreateOrUpdateAsync(new SubscriptionGroupConfig { GroupName = options.Group }, cancellationToken: Ct);
        await Cluster.Admin.Groups.SetOffsetAsync(Cluster.Address(), topic, 0, options.Group, 100, Ct);

        await using var consumer = await RocketMQConsumer.StartAsync(options, Received.HandleAsync, Ct);
        await Eventually.TrueAsync("progress at the queue's end", async () =>
            await Cluster.ProgressAsync(options.Group, new(topic, "broker-a", 0)) == 3
        );
        await Producer.SendAsync(Message(topic, "new"), Ct);

        await Received.HasAsync(1);
        Assert.Equal(["new"], Received.Texts);
    }

    [Fact]
    public async Task A_topic_that_comes_later_is_waited_for_where_brokers_make_none()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("autoCreateTopicEnable=false");
        var topic = $"Later-{Guid.NewGuid():N}";
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(topic), Received.HandleAsync, Ct);

        var e = await Assert.ThrowsAsync<RocketMQTopicNotFoundException>(() => producer.SendAsync(Message(topic, "early"), Ct).AsTask());
        Assert.Contains(topic, e.Message);
        Assert.StartsWith("create the topic", e.Advice);
        await cluster.TopicAsync(queues: 1, topic);
        await Eventually.TrueAsync("the topic to be sent to", async () =>
        {
            try
            {
                return (await producer.SendAsync(Message(topic, "there"), Ct)).IsAcknowledged;
            }
            catch (RocketMQTopicNotFoundException)
            {
                return false;
            }
        });

        await Received.HasAsync(1);
        Assert.Equal(["there"], Received.Texts);
    }
}
