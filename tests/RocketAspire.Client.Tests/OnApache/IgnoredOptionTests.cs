using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.OnApache;

/// <summary>The producer refuses what a broker or a call would ignore, and names the alternative.</summary>
public sealed class IgnoredOptionTests
{
    private static readonly RocketMQMessage Message = new("T", "x"u8.ToArray());

    [Theory]
    [InlineData("behaveLike=4.9", "DeliverAfter", "use DelayLevel")]
    [InlineData("behaveLike=4.9", "DeliverAt", "use DelayLevel")]
    [InlineData("behaveLike=4.9", "Priority", "a topic of their own")]
    [InlineData("behaveLike=5.3", "Priority", "a topic of their own")]
    public async Task What_the_broker_would_ignore_is_refused_by_every_kind_of_send(string release, string option, string alternative)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(release);
        var message = With(option) with { Topic = await cluster.TopicAsync(queues: 1) };
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        Func<Task>[] sends =
        [
            () => producer.SendAsync(message, Ct).AsTask(),
            () => producer.SendOnewayAsync(message, Ct).AsTask(),
            () => producer.RequestAsync(message, TimeSpan.FromSeconds(30), Ct).AsTask(),
            () => new MessageSender(cluster.Connection)
                .SendAsync(cluster.Address(), new(message.Topic, "broker-a", 0), message, Ct).AsTask(),
        ];

        foreach (var send in sends)
        {
            var refusal = await Assert.ThrowsAsync<RocketMQNotSupportedException>(send);
            Assert.Contains(alternative, refusal.Message);
            Assert.Equal((false, false), (refusal.IsTransient, refusal.MayBeStored));
        }

        Assert.Empty(await cluster.ReadAsync(message.Topic));
    }

    [Theory]
    [InlineData("behaveLike=5.3", "DeliverAfter")]
    [InlineData("", "DeliverAfter")]
    [InlineData("", "Priority")]
    public async Task A_broker_with_the_feature_gets_the_message(string release, string option)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(release);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);

        Assert.True((await producer.SendAsync(With(option) with { Topic = await cluster.TopicAsync() }, Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task A_batch_needs_one_sharding_key_and_splitting_provides_it()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=5.3");
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        List<RocketMQMessage> messages = [.. "aab".Select(key => Message with { Topic = topic, ShardingKey = $"{key}" })];

        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => producer.SendBatchAsync(messages, Ct).AsTask());
        foreach (var batch in RocketMQBatch.Split(messages)) await producer.SendBatchAsync(batch, Ct);

        Assert.Contains("a batch for each key", refusal.Message);
        var stored = await cluster.ReadAsync(topic, 3);
        Assert.Equal([("a", 1), ("a", 1), ("b", 2)], stored.Select(static message => (message.ShardingKey!, message.Queue.QueueId)));
    }

    [Fact]
    public async Task Calls_refuse_a_priority_with_a_queue_and_a_batch_without_room_for_the_brokers_properties()
    {
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = "127.0.0.1:1", Group = "g" }, Ct);
        var large = Message with { Properties = new Dictionary<string, string> { ["own"] = new('a', 32_700) } };

        var queue = await Assert.ThrowsAsync<ArgumentException>(() => producer.SendAsync(With("Priority"), new("T", "a", 0), Ct).AsTask());
        var batch = await Assert.ThrowsAsync<ArgumentException>(() => producer.SendBatchAsync([large], Ct).AsTask());

        Assert.Contains("without a queue", queue.Message);
        Assert.Contains("send the message alone", batch.Message);
    }

    [Theory]
    [InlineData("behaveLike=4.9")]
    [InlineData("behaveLike=5.3")]
    public async Task A_reset_that_must_not_skip_moves_only_the_queues_that_are_ahead(string release)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(release);
        var topic = await cluster.TopicAsync(queues: 2);
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "g" }, cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        for (var i = 0; i < 10; i++) await producer.SendAsync(Message with { Topic = topic }, Ct);
        foreach (var queue in (int[])[0, 1]) await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, queue, "g", 1 + queue, Ct);

        var forward = await cluster.Admin.Groups.ResetOffsetsAsync(topic, "g", null, maySkip: false, Ct);
        Assert.Equal([1, 2], forward.Values.Order());
        Assert.Equal(2, await cluster.ProgressAsync("g", new(topic, "broker-a", 1)));
        await cluster.Admin.Groups.ResetOffsetsAsync(topic, "g", DateTimeOffset.UnixEpoch, maySkip: false, Ct);
        Assert.Equal(0, await cluster.ProgressAsync("g", new(topic, "broker-a", 1)));
    }

    private static RocketMQMessage With(string option) => option switch
    {
        "DeliverAfter" => Message with { DeliverAfter = TimeSpan.FromHours(1) },
        "DeliverAt" => Message with { DeliverAt = TestClock.Now.AddHours(1) },
        _ => Message with { Priority = 1 },
    };
}
