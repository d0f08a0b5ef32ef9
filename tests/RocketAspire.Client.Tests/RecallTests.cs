using System.Text;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class RecallTests
{
    private static RocketMQMessage Message(string topic, string text, TimeSpan? after = null) =>
        new(topic, Encoding.UTF8.GetBytes(text)) { DeliverAfter = after };

    [Fact]
    public async Task A_message_that_is_taken_back_never_arrives()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("recallMessageEnable=true");
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(topic), received.HandleAsync, Ct);

        var wrong = await producer.SendAsync(Message(topic, "wrong", TimeSpan.FromSeconds(3)), Ct);
        var forgotten = await producer.SendAsync(Message(topic, "forgotten", TimeSpan.FromSeconds(3)), Ct);
        await producer.SendAsync(Message(topic, "right", TimeSpan.FromSeconds(4)), Ct);
        Assert.Equal(wrong.MessageId, await producer.RecallAsync(wrong, Ct));
        // Another process, which doesn't know the topic's route.
        await using var other = await RocketMQProducer.StartAsync(cluster.Producer("others"), Ct);
        Assert.Equal(forgotten.MessageId, await other.RecallAsync(topic, forgotten.RecallHandle!, Ct));

        await received.HasAsync(1);
        Assert.Equal(["right"], received.Texts);
    }

    [Fact]
    public async Task A_broker_that_does_not_allow_it_is_explained()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var sent = await producer.SendAsync(Message(topic, "1", TimeSpan.FromMinutes(1)), Ct);

        var refused = await Assert.ThrowsAsync<RocketMQResponseException>(() => producer.RecallAsync(sent, Ct).AsTask());

        Assert.Contains("recallMessageEnable=true", refused.Advice);
        Assert.False(refused.IsTransient);
    }

    [Fact]
    public async Task An_older_broker_is_named_as_the_reason()
    {
        // It knows no such request, like brokers before 5.3.2.
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var handle = new Protocol.Messages.RecallHandle(ScriptedCluster.Topic, "broker-a", long.MaxValue, "id").ToString();

        var refused = await Assert.ThrowsAsync<RocketMQResponseException>(() =>
            producer.RecallAsync(ScriptedCluster.Topic, handle, Ct).AsTask());
        Assert.Contains("5.3.2", refused.Advice);

        var sent = await producer.SendAsync(Message(ScriptedCluster.Topic, "1"), Ct);
        var missing = await Assert.ThrowsAsync<ArgumentException>(() => producer.RecallAsync(sent, Ct).AsTask());
        Assert.Contains("no recall handle", missing.Message);
        await Assert.ThrowsAsync<ArgumentException>(() => producer.RecallAsync(ScriptedCluster.Topic, "nonsense", Ct).AsTask());
        await Assert.ThrowsAsync<ArgumentException>(() => producer.RecallAsync("Others", handle, Ct).AsTask());
    }
}
