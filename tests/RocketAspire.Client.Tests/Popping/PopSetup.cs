using System.Text;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Popping;

internal static class PopSetup
{
    /// <summary>An invisible time that no test outlasts: a message that comes again was given back.</summary>
    public static readonly TimeSpan Long = TimeSpan.FromHours(1);

    public static RocketMQConsumerOptions Popping(this EmbeddedCluster cluster, string topic) =>
        cluster.Consumer(topic) with { Pop = true, InvisibleTime = Long };

    public static RocketMQReceiverOptions Receiving(this EmbeddedCluster cluster, string topic) => new()
    {
        NameServers = cluster.NameServers,
        RequestTimeout = Eventually.Limit,
        Group = $"Group-{Guid.NewGuid():N}",
        Subscriptions = [topic],
        InvisibleTime = Long,
    };

    public static async Task<RocketMQConsumer> JoinAsync(
        this EmbeddedCluster cluster, RocketMQConsumerOptions options,
        Func<RocketMQReceivedMessage, CancellationToken, ValueTask<ConsumeResult>> handler)
    {
        var consumer = cluster.Own(await RocketMQConsumer.StartAsync(options, handler, Ct));
        await consumer.WaitUntilAssignedAsync(Ct);
        return consumer;
    }

    public static async Task<RocketMQReceiver> JoinAsync(this EmbeddedCluster cluster, RocketMQReceiverOptions options) =>
        cluster.Own(await RocketMQReceiver.StartAsync(options, Ct));

    /// <summary>Sends the texts one after the other, to the topic's queues in turn.</summary>
    public static async Task SendAsync(this EmbeddedCluster cluster, string topic, params IEnumerable<string> texts)
    {
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var queues = await producer.GetQueuesAsync(topic, Ct);
        foreach (var (index, text) in texts.Index())
            await producer.SendAsync(new(topic, Encoding.UTF8.GetBytes(text)) { Tag = text }, queues[index % queues.Count], Ct);
    }

    public static List<string> Numbers(int count) => [.. Enumerable.Range(0, count).Select(static i => $"{i:000}")];

    public static async Task<RocketMQReceivedMessage> OneAsync(this RocketMQReceiver receiver) =>
        Assert.Single(await receiver.ReceiveAsync(1, Eventually.Limit, Ct));
}
