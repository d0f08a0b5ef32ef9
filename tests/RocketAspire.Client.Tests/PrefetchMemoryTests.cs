using System.Runtime.CompilerServices;
using RocketAspire.Client.Consuming;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class PrefetchMemoryTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void A_finished_message_behind_an_unfinished_one_keeps_only_its_offset()
    {
        var queue = new ConsumerQueue(new("T", "broker-a", 0));
        queue.Begin(0);
        var (first, second) = FinishSecond(queue);

        GC.Collect();

        Assert.False(second.IsAlive);
        Assert.Equal(0, queue.Progress);
        queue.Finish([first], null);
        Assert.Equal((2, 0), (queue.Progress, queue.Cached.Bytes));
    }

    [Fact]
    public async Task Unpacked_bytes_count_and_the_rest_of_an_answer_comes_later_in_order()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        for (var i = 0; i < 12; i++) await producer.SendAsync(new RocketMQMessage(topic, new byte[MiB]), Ct);
        var received = new Received();
        var handler = new HeldHandler(received);
        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer(topic) with { TotalPrefetchBytes = 3 * MiB, Concurrency = 1 }, handler.HandleAsync, Ct);

        await Eventually.TrueAsync("fetched messages", () => consumer.Queues.Any(static queue => queue.Cached.Count > 0));
        Assert.Equal(3, consumer.Queues.Sum(static queue => queue.Cached.Count));
        handler.Release();
        await received.HasAsync(12);
        Assert.Equal(Enumerable.Range(0, 12), received.Messages.Select(static message => (int)message.QueueOffset));
    }

    [Fact]
    public void Consumers_share_the_budget_of_their_process_and_none_starves()
    {
        var budget = new PrefetchBudget(100);
        var (first, second) = (new BufferedBytes(100, budget), new BufferedBytes(100, budget));

        first.Add(100);
        Assert.Equal((0, 100), (first.Room, first.RoomWithReserve));
        Assert.True(second.Room > 0);
        second.Add(50);
        Assert.Equal((0, 50), (second.Room, second.RoomWithReserve));
        first.Add(50);
        Assert.Equal(0, first.RoomWithReserve);
        first.Add(-150);
        Assert.Equal(50, second.Room);
        Assert.Equal(950, new BufferedBytes(1000, budget).Room);
    }

    [Fact]
    public void The_default_limit_is_a_part_of_the_heap()
    {
        var expected = Math.Min(256L * MiB, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8);

        Assert.Equal(expected, new RocketMQConsumerOptions { Group = "g" }.TotalPrefetchBytes);
        Assert.Equal(expected, new RocketMQLitePullOptions { Group = "g" }.TotalPrefetchBytes);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (RocketMQReceivedMessage First, WeakReference Second) FinishSecond(ConsumerQueue queue)
    {
        var messages = Enumerable.Range(0, 2).Select(static i => RocketMQReceivedMessage.Create(new("T", new byte[9]), queueOffset: i));
        queue.Put(0, [.. messages], 2);
        var taken = queue.Take(2, exclusively: false);
        queue.Finish([taken[1]], null);
        return (taken[0], new(taken[1]));
    }
}
