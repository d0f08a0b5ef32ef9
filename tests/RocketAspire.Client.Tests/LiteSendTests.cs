using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class LiteSendTests
{
    private static readonly RocketMQMessage Message = new("Chats", "x"u8.ToArray()) { LiteTopic = "session-1" };

    [Fact]
    public async Task All_messages_of_a_lite_topic_go_to_the_queue_that_a_proxy_selects()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var topic = await cluster.TopicAsync(type: "LITE");
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var queues = await producer.GetQueuesAsync(topic, Ct);

        await Task.WhenAll(Enumerable.Range(0, 60).Select(i =>
            producer.SendAsync(Message with { Topic = topic, LiteTopic = $"session-{i % 20}" }, Ct).AsTask()));

        var stored = await cluster.ReadAsync(topic, 60);
        Assert.All(stored, one => Assert.Equal(queues[QueueHash.Pick(JavaString.HashCode(one.LiteTopic!), 8)], one.Queue));
        Assert.Equal(2, stored.DistinctBy(static one => one.Queue.BrokerName).Count());
        Assert.All(stored, static one => Assert.Equal((one.LiteTopic, 0), (one.ToMessage().LiteTopic, one.UserProperties.Count)));
    }

    [Theory]
    [InlineData("behaveLike=4.9")]
    [InlineData("behaveLike=5.3")]
    public async Task A_broker_without_lite_topics_gets_no_such_message(string release)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(release);
        var message = Message with { Topic = await cluster.TopicAsync(1) };
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);

        var refusal = await Assert.ThrowsAsync<RocketMQNotSupportedException>(async () => await producer.SendAsync(message, Ct));

        Assert.Contains("LiteTopic", refusal.Message);
        Assert.Empty(await cluster.ReadAsync(message.Topic));
    }

    [Fact]
    public async Task Wrong_names_and_combinations_are_refused()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var message = Message with { Topic = await cluster.TopicAsync(1, type: "LITE") };
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { TransactionChecker = static (_, _) => new(TransactionState.Commit) }, Ct);
        RocketMQMessage[] wrong =
        [
            message with { LiteTopic = "" }, message with { LiteTopic = "a$b" }, message with { LiteTopic = new('x', 65) },
            message with { ShardingKey = "k" }, message with { Priority = 1 }, message with { DelayLevel = 1 },
            message with { DeliverAfter = TimeSpan.FromSeconds(1) },
            message with { Properties = new Dictionary<string, string> { [MessageProperties.LiteTopic] = "other" } },
        ];
        Func<Task>[] sends =
        [
            .. wrong.Select<RocketMQMessage, Func<Task>>(one => async () => await producer.SendAsync(one, Ct)),
            async () => await producer.SendAsync(message, new(message.Topic, "broker-a", 0), Ct),
            async () => await producer.SendBatchAsync([message], Ct),
            async () => await producer.SendInTransactionAsync(message, static (_, _) => new(TransactionState.Commit), Ct),
        ];

        foreach (var send in sends)
            Assert.Contains("lite", (await Assert.ThrowsAsync<ArgumentException>(send)).Message, StringComparison.OrdinalIgnoreCase);
        Assert.Empty(await cluster.ReadAsync(message.Topic));
    }
}
