using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class ConsumerLimitsTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_slow_handler_never_gets_more_buffered_than_the_limit()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await FillAsync(Cluster, topic, queues: 1, messages: 300, bytes: 1);
        using var gate = new SemaphoreSlim(0);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { PrefetchCount = 20, PullBatchSize = 10, Concurrency = 1 },
            async (message, token) =>
            {
                await gate.WaitAsync(token);
                return Received.Add(message);
            },
            Ct);

        var most = 0;
        for (var i = 1; i <= 60; i++)
        {
            gate.Release();
            await Received.HasAsync(i);
            most = Math.Max(most, consumer.Queues.Max(static queue => queue.Cached.Count));
        }

        gate.Release(300);
        await Received.HasAsync(300);
        Assert.InRange(most, 10, 29);
    }

    [Fact]
    public async Task All_queues_together_have_a_limit_and_none_starves()
    {
        var topic = await Cluster.TopicAsync(queues: 8);
        await FillAsync(Cluster, topic, queues: 8, messages: 15, bytes: 10_000);
        var handler = new HeldHandler(Received);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { TotalPrefetchBytes = 200_000, PullBatchSize = 5, Concurrency = 2 }, handler.HandleAsync, Ct);

        await Eventually.TrueAsync("messages of each queue", () => Full().Count == 8);
        // The limit, and one pull of each queue.
        Assert.InRange(Full().Sum(static queue => queue.Cached.Bytes), 200_000, 200_000 + 8 * 5 * 11_000);
        handler.Release();
        await Received.HasAsync(120);
        Assert.Equal(120, Received.Messages.Select(static message => message.MessageId).Distinct().Count());

        List<Consuming.ConsumerQueue> Full() => [.. consumer.Queues.Where(static queue => queue.Cached.Count > 0)];
    }

    [Fact]
    public async Task A_handler_that_never_ends_neither_stops_the_others_nor_the_dispose()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        var never = new TaskCompletionSource();
        var stuck = 0;
        var options = Cluster.Consumer(topic) with
        {
            ConsumeTimeout = TimeSpan.FromMilliseconds(500),
            StopGrace = TimeSpan.FromMilliseconds(300),
        };
        var consumer = await RocketMQConsumer.StartAsync(
            options,
            async (message, _) =>
            {
                if (Received.Text(message) == "stuck" && Interlocked.Increment(ref stuck) <= 2) await never.Task;
                return Received.Add(message);
            },
            Ct
        );

        await Producer.SendAsync(Message(topic, "stuck"), Ct);
        for (var i = 0; i < 20; i++) await Producer.SendAsync(Message(topic, i), Ct);

        // It comes again, twice, and the queue's progress goes past it.
        await Received.HasAsync(21);
        await consumer.DisposeAsync().AsTask().SoonAsync();
        Assert.Equal(21, await Cluster.ProgressAsync(options.Group, new(topic, "broker-a", 0)));
        never.SetResult();
    }

    private static async Task FillAsync(EmbeddedCluster cluster, string topic, int queues, int messages, int bytes)
    {
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { CompressFromBytes = int.MaxValue }, Ct);
        for (var queue = 0; queue < queues; queue++)
        {
            for (var i = 0; i < messages; i++)
                await producer.SendAsync(new RocketMQMessage(topic, new byte[bytes]), new(topic, "broker-a", queue), Ct);
        }
        await cluster.ReadAsync(topic, queues * messages);
    }
}
