using RocketAspire.Client;
using RocketAspire.Console.Changes;
using RocketAspire.Operations;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Changes of offsets: what they do to each queue, and how they are undone.</summary>
public sealed class OffsetTests
{
    private const string Topic = SampleData.Topic;

    [Fact]
    public void Offsets_are_read_as_they_were_written()
    {
        KeyValuePair<MessageQueue, long>[] offsets = [new(new(Topic, "broker-a", 0), 15), new(new(Topic, "a:b=c", 12), 0)];

        var text = OffsetText.Write(offsets);

        Assert.Equal("broker-a:0=15 a:b=c:12=0", text);
        Assert.Equal(offsets, OffsetText.Read(Topic, text));
        Assert.Empty(OffsetText.Read(Topic, "broker-a:0=15 nonsense"));
        Assert.Empty(OffsetText.Read(Topic, null));
    }

    [Fact]
    public async Task A_broker_that_resets_only_by_time_is_not_asked_to_move_one_queue_of_connected_clients()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9", "broker-a");
        await using var services = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync();
        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer(topic, "old"), static (_, _) => new ValueTask<ConsumeResult>(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("the client", async () => await cluster.Admin.Groups.GetConnectionsAsync("old", Ct) is not null);
        var offsets = OffsetText.Read(topic, "broker-a:0=0");

        var refused = await Assert.ThrowsAsync<OperationException>(() =>
            OffsetOps.SetAsync(services.Gateway.Context, topic, "old", offsets, movesClients: true));

        Assert.Equal(Refusals.ResetsOnlyByTime, refused.Refusal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reset_tells_what_is_repeated_and_can_be_undone(bool isOnline)
    {
        await using var data = await SampleData.StartAsync();
        await using var services = await ConsoleServices.StartAsync(data.Cluster.NameServers);
        const string group = "moved";
        var got = 0;
        await using var consumer = await RocketMQConsumer.StartAsync(
            data.Cluster.Consumer(Topic, group) with { PersistInterval = TimeSpan.FromMilliseconds(200) },
            (_, _) =>
            {
                Interlocked.Increment(ref got);
                return new ValueTask<ConsumeResult>(ConsumeResult.Success);
            },
            Ct
        );
        await Eventually.TrueAsync("the group is at the end", async () =>
            (await data.Cluster.Admin.Groups.GetProgressAsync(group, Topic, Ct)) is { Backlog: 0, Queues.Count: 8 }
        );
        if (!isOnline) await consumer.DisposeAsync();

        var preview = (await services.Offsets.Reset(Topic, group, DateTimeOffset.UnixEpoch).ConfirmAsync()).Moves!;
        Assert.Equal((0, 40), (preview.Sum(static move => move.Skipped), preview.Sum(static move => move.Repeated)));
        if (isOnline) await Eventually.TrueAsync("all are delivered again", () => Volatile.Read(ref got) >= 80);
        else Assert.Equal(40, (await data.Cluster.Admin.Groups.GetProgressAsync(group, Topic, Ct)).Backlog);

        // The offsets before the reset were at the end, where the consumer is again, so a later end tells a return from progress.
        await data.SendAsync(8);
        await Eventually.TrueAsync("new messages", async () =>
            (await data.Cluster.Admin.Topics.GetStatusAsync(Topic, Ct)).Sum(static queue => queue.Value.MaxOffset) == 48
        );
        if (isOnline)
        {
            await Eventually.TrueAsync("the new ones are consumed and committed", async () =>
                Volatile.Read(ref got) >= 88 && (await data.Cluster.Admin.Groups.GetProgressAsync(group, Topic, Ct)).Backlog == 0
            );
        }
        var undo = (await services.Offsets.Undo(Topic, group).ConfirmAsync()).Moves!;
        Assert.Equal(isOnline ? (0, 8) : (40, 0), (undo.Sum(static move => move.Skipped), undo.Sum(static move => move.Repeated)));
        if (isOnline) await Eventually.TrueAsync("the new ones are delivered again", () => Volatile.Read(ref got) == 96);
        else Assert.Equal(8, (await data.Cluster.Admin.Groups.GetProgressAsync(group, Topic, Ct)).Backlog);
        Assert.Equal(2, services.Audit.Entries.Count);
    }
}
