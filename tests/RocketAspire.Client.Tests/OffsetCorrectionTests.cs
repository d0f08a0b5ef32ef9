using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>
/// A broker says that a consumer's offset is outside the queue, while the consumer still holds messages that no handler has had.
/// </summary>
public sealed class OffsetCorrectionTests : OnScriptedCluster
{
    private static string[] Bodies(string name, int count) => [.. Enumerable.Range(0, count).Select(i => $"{name}{i}")];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_that_retention_removed_after_they_were_fetched_are_handled(bool orderly)
    {
        var broker = Broker.Content;
        broker.Store(0, Bodies("old", 10));
        var handler = new HeldHandler(Received);
        await using var consumer = await StartAsync(Cluster, orderly, handler);

        // In one step: the consumer's pull waits at the end, and would see what is there for a moment.
        broker.Change(0, queue =>
        {
            broker.Store(0, Bodies("gone", 40));
            queue.Begin = 50;
            broker.Store(0, Bodies("new", 3));
        });
        await Eventually.TrueAsync("a pull behind the gap", () => LastPull(Cluster) == 53);
        Assert.InRange(broker.Progress("consumers", 0), -1, 0);
        handler.Release();

        await Received.HasAsync(13);
        Assert.Equal([.. Bodies("old", 10), .. Bodies("new", 3)], Received.Texts);
        await Eventually.TrueAsync("progress at the end", () => broker.Progress("consumers", 0) == 53);
    }

    [Fact]
    public async Task Messages_that_the_next_master_lacks_are_handled_and_count_for_nothing_there()
    {
        var broker = Broker.Content;
        broker.Store(0, Bodies("old", 10));
        var handler = new HeldHandler(Received);
        await using var consumer = await StartAsync(Cluster, orderly: false, handler);

        broker.Change(0, static queue => queue.Records.RemoveRange(4, 6));
        await Eventually.TrueAsync("a pull at the new end", () => LastPull(Cluster) == 4);
        broker.Store(0, Bodies("new", 2));
        handler.Release();

        await Received.HasAsync(12);
        Assert.Equal([.. Bodies("old", 10), .. Bodies("new", 2)], Received.Texts);
        await Eventually.TrueAsync("progress at the end", () => broker.Progress("consumers", 0) == 6);
    }

    [Fact]
    public async Task A_consumer_that_stops_during_a_reset_stores_the_new_offset_of_each_queue()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 2, "broker-a");
        var broker = cluster["broker-a"];
        MessageQueue[] queues = [new(ScriptedCluster.Topic, "broker-a", 0), new(ScriptedCluster.Topic, "broker-a", 1)];
        foreach (var queue in queues) broker.Content.Store(queue.QueueId, Bodies("old", 5));
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(), Received.HandleAsync, Ct);
        await Eventually.TrueAsync("the progress", () => queues.All(queue => broker.Content.Progress("consumers", queue.QueueId) == 5));
        consumer.Pause();

        await BeginResetAsync(broker, consumer.Client, queues, offset: 2);
        await consumer.DisposeAsync();

        Assert.Equal([2, 2], queues.Select(queue => broker.Content.Progress("consumers", queue.QueueId)));
    }

    [Fact]
    public async Task An_ordered_handler_that_ends_during_a_reset_leaves_the_new_offset_alone()
    {
        Broker.Content.Store(0, Bodies("old", 10));
        var handler = new HeldHandler();
        await using var consumer = await StartAsync(Cluster, orderly: true, handler);
        await handler.Entered.SoonAsync();

        await BeginResetAsync(Broker, consumer.Client, [new(ScriptedCluster.Topic, "broker-a", 0)], offset: 7);
        handler.Release();
        await consumer.DisposeAsync();

        Assert.Equal(7, Broker.Content.Progress("consumers", 0));
    }

    [Fact]
    public async Task A_commit_during_a_reset_stores_the_new_offset()
    {
        Broker.Content.Store(0, Bodies("old", 10));
        var options = new RocketMQLitePullOptions { NameServers = Cluster.NameServers, Group = "consumers", AutoCommit = false };
        await using var reader = await RocketMQLitePullConsumer.StartAsync(options, Ct);
        MessageQueue[] queues = [new(ScriptedCluster.Topic, "broker-a", 0)];
        await reader.AssignAsync(queues, Ct);
        await Eventually.TrueAsync("a pull at the end", () => LastPull(Cluster) == 10);

        await BeginResetAsync(Broker, reader.Client, queues, offset: 7);
        await reader.CommitAsync(Ct);

        Assert.Equal(7, Broker.Content.Progress("consumers", 0));
    }

    [Fact]
    public async Task An_application_that_commits_by_itself_finds_its_progress_as_it_was()
    {
        var broker = Broker.Content;
        broker.Store(0, Bodies("old", 10));
        broker.Change(0, static queue => queue.Begin = 5);
        var options = new RocketMQLitePullOptions
        {
            NameServers = Cluster.NameServers,
            Group = "consumers",
            AutoCommit = false,
            AutoCommitInterval = TimeSpan.FromMilliseconds(50),
        };
        await using var reader = await RocketMQLitePullConsumer.StartAsync(options, Ct);
        await reader.AssignAsync([new(ScriptedCluster.Topic, "broker-a", 0)], Ct);
        reader.Seek(new(ScriptedCluster.Topic, "broker-a", 0), 2);

        await foreach (var message in reader.ReadAllAsync(Ct))
        {
            Assert.Equal("old5", Received.Text(message));
            break;
        }

        Assert.Equal(-1, broker.Progress("consumers", 0));
    }

    /// <summary>The reset doesn't end, because the broker drops its first commit without an answer.</summary>
    private static async Task BeginResetAsync(ScriptedBroker broker, RocketMQClient client, MessageQueue[] queues, long offset)
    {
        var resetting = new TaskCompletionSource();
        broker.Script = async (_, request, work) =>
        {
            var isFirstOfReset = request.Code == RequestCode.UpdateConsumerOffset
                && request.ExtFields.GetInt64("commitOffset", -1) == offset && resetting.TrySetResult();
            return isFirstOfReset ? null : await work();
        };
        await Eventually.TrueAsync("a heartbeat", () => broker.ConnectionsOf(client.ClientId).Any());
        var body = new Protocol.Bodies.QueueOffsetsBody([.. queues.Select(queue => KeyValuePair.Create(queue, offset))]);
        var fields = new ExtFields { ["topic"] = ScriptedCluster.Topic, ["group"] = "consumers", ["timestamp"] = "0" };
        fields["isForce"] = "true";
        var reset = RemotingCommand.CreateRequest(RequestCode.ResetConsumerClientOffset, fields, body.Encode(quoteKeys: false));
        _ = broker.ConnectionsOf(client.ClientId).First().InvokeAsync(reset, Eventually.Limit, Ct).AsTask();
        await resetting.Task.SoonAsync();
    }

    /// <summary>All that is there has been fetched when this returns, and the handler stands at the first message.</summary>
    private static async Task<RocketMQConsumer> StartAsync(ScriptedCluster cluster, bool orderly, HeldHandler handler)
    {
        var options = cluster.Consumer() with { Orderly = orderly, Concurrency = 1 };
        var consumer = await RocketMQConsumer.StartAsync(options, handler.HandleAsync, Ct);
        await Eventually.TrueAsync("a pull at the end", () => LastPull(cluster) == 10);
        return consumer;
    }

    private static long LastPull(ScriptedCluster cluster) => cluster["broker-a"].Requests
        .Where(static request => request.Code == RequestCode.PullMessage
            && request.ExtFields["topic"] == ScriptedCluster.Topic)
        .Select(static request => request.ExtFields.GetInt64("queueOffset", -1)).LastOrDefault(-1);
}
