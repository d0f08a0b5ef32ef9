using RocketAspire.Client.Tests.Popping;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class LitePullTests : OnEmbeddedCluster
{
    private static RocketMQLitePullOptions Options(EmbeddedCluster cluster, string? topic, string group) => new()
    {
        NameServers = cluster.NameServers,
        Group = group,
        Subscriptions = topic is null ? [] : [topic],
        ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        PollTimeout = TimeSpan.FromSeconds(5),
        RebalanceInterval = TimeSpan.FromSeconds(2),
    };

    private static async Task<List<string>> TakeAsync(RocketMQLitePullConsumer consumer, int count)
    {
        using var limit = new CancellationTokenSource(Eventually.Limit, TestClock.Current);
        var texts = new List<string>();
        await foreach (var message in consumer.ReadAllAsync(limit.Token))
        {
            texts.Add(Received.Text(message));
            if (texts.Count == count) break;
        }

        return texts;
    }

    [Fact]
    public async Task Messages_come_as_a_sequence_and_the_next_start_goes_on_behind_them()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await Cluster.SendAsync(topic, Enumerable.Range(0, 10).Select(static i => $"{i}"));

        await using (var consumer = await RocketMQLitePullConsumer.StartAsync(Options(Cluster, topic, "lite"), Ct))
            Assert.Equal(Enumerable.Range(0, 6).Select(static i => $"{i}"), await TakeAsync(consumer, 6));

        // It left while it had 5: that was not done.
        Assert.Equal(5, await Cluster.ProgressAsync("lite", new(topic, "broker-a", 0)));
        await using var again = await RocketMQLitePullConsumer.StartAsync(Options(Cluster, topic, "lite"), Ct);
        Assert.Equal(["5", "6", "7", "8", "9"], await TakeAsync(again, 5));
    }

    [Fact]
    public async Task A_cancelled_reader_leaves_the_backlog_to_the_next_one()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await Cluster.SendAsync(topic, "0", "1", "2", "3");
        await using var consumer = await RocketMQLitePullConsumer.StartAsync(Options(Cluster, topic, "lite"), Ct);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        List<string> read = [];

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var message in consumer.ReadAllAsync(stop.Token))
            {
                read.Add(Received.Text(message));
                await stop.CancelAsync();
            }
        });

        Assert.Equal(["0"], read);
        Assert.Equal(["1", "2", "3"], await TakeAsync(consumer, 3));
    }

    [Fact]
    public async Task Disposing_ends_a_reader_that_waits()
    {
        var topic = await Cluster.TopicAsync();
        var consumer = await RocketMQLitePullConsumer.StartAsync(Options(Cluster, topic, "ends"), Ct);
        var reading = TakeAsync(consumer, 1);
        await Eventually.TrueAsync("its queues", () => consumer.Assignment.Count == 4);

        await consumer.DisposeAsync();

        Assert.Empty(await reading.SoonAsync());
    }
}
