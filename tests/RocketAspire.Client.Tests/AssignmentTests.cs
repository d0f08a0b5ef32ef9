using System.Collections.Concurrent;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class AssignmentTests : OnEmbeddedCluster
{
    [Theory]
    [InlineData(true, MessageModel.Clustering)]
    [InlineData(false, MessageModel.Broadcasting)]
    public async Task What_is_sent_after_the_first_assignment_arrives(bool orderly, MessageModel model)
    {
        var topic = await Cluster.TopicAsync();
        for (var i = 0; i < 4; i++) await Producer.SendAsync(Message(topic, "old"), new(topic, "broker-a", i), Ct);
        await Cluster.ReadAsync(topic, 4);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { ConsumeFromWhere = ConsumeFromWhere.NewOnly, Orderly = orderly, MessageModel = model },
            Received.HandleAsync, Ct);

        await consumer.WaitUntilAssignedAsync(Ct);
        for (var i = 0; i < 4; i++) await Producer.SendAsync(Message(topic, i), new(topic, "broker-a", i), Ct);

        await Received.HasAsync(4);
        Assert.Equal(["0", "1", "2", "3"], Received.Texts.Order());
    }

    [Fact]
    public async Task A_pulling_consumer_says_when_it_is_ready()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await Producer.SendAsync(Message(topic, "old"), Ct);
        await Cluster.ReadAsync(topic, 1);
        await using var consumer = await RocketMQLitePullConsumer.StartAsync(
            new()
            {
                NameServers = Cluster.NameServers,
                Group = "lite",
                Subscriptions = [topic],
                ConsumeFromWhere = ConsumeFromWhere.NewOnly,
            },
            Ct);

        await consumer.WaitUntilAssignedAsync(Ct);
        await Producer.SendAsync(Message(topic, "new"), Ct);

        await foreach (var message in consumer.ReadAllAsync(Ct))
        {
            Assert.Equal("new", Received.Text(message));
            break;
        }
    }

    [Fact]
    public async Task A_consumer_that_stops_ends_the_wait_for_its_queues()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        // It never becomes a member.
        cluster["broker-a"].Script = static (_, request, work) => request.Code == RequestCode.GetConsumerListByGroup
            ? new(request.CreateResponse(ResponseCode.SystemError, "no members"))
            : work();
        var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(), static (_, _) => new(ConsumeResult.Success), Ct);
        var waiting = consumer.WaitUntilAssignedAsync(Ct);

        await consumer.DisposeAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.SoonAsync());
    }

    [Fact]
    public async Task Others_get_a_queue_only_after_the_application_has_given_it_up()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 2, "broker-a");
        var broker = cluster["broker-a"];
        var events = new ConcurrentQueue<string>();
        var (entered, mayEnd) = (new TaskCompletionSource(), new TaskCompletionSource());
        broker.Script = (_, request, work) =>
        {
            if (request.Code == RequestCode.UnlockBatchMq) events.Enqueue("unlocked");
            return work();
        };
        var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer() with
            {
                Orderly = true,
                RebalanceInterval = TimeSpan.FromMilliseconds(100),
                QueuesAssigned = (queues, _) => Note("assigned", queues),
                QueuesRevoked = async (queues, token) =>
                {
                    entered.TrySetResult();
                    await mayEnd.Task.WaitAsync(token);
                    await Note("revoked", queues);
                },
            },
            static (_, _) => new(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("its queues", () => events.Count == 2);

        broker.Content.Join("consumers", "another");
        await entered.Task.SoonAsync();
        var rounds = broker.Count(RequestCode.GetConsumerListByGroup);
        await Eventually.TrueAsync("further rebalances", () => broker.Count(RequestCode.GetConsumerListByGroup) > rounds + 4);
        Assert.DoesNotContain("unlocked", events);
        mayEnd.SetResult();
        await Eventually.TrueAsync("the lock to be given back", () => events.Contains("unlocked"));
        await consumer.DisposeAsync();

        // "another" comes first in the alphabet and gets the first queue, and the only one of the retry topic.
        Assert.Equal(["assigned %RETRY%consumers:0", "assigned Orders:0 Orders:1"], events.Take(2).Order());
        Assert.StartsWith("revoked ", events.ElementAt(2), StringComparison.Ordinal);
        var revoked = events.Where(static e => e.StartsWith("revoked", StringComparison.Ordinal)).SelectMany(static e => e.Split(' ')[1..]);
        Assert.Equal(["%RETRY%consumers:0", "Orders:0", "Orders:1"], revoked.Order(StringComparer.Ordinal));

        ValueTask Note(string what, IReadOnlyList<MessageQueue> queues)
        {
            events.Enqueue($"{what} {string.Join(' ', queues.Select(static queue => $"{queue.Topic}:{queue.QueueId}"))}");
            return default;
        }
    }

    [Theory]
    [InlineData(true, "QueuesAssigned did not end within 100 ms")]
    [InlineData(false, "QueuesRevoked failed")]
    public async Task An_application_that_hangs_or_fails_in_an_event_stops_nothing(bool hangs, string logged)
    {
        var topic = await Cluster.TopicAsync();
        await using (var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with
            {
                LoggerFactory = Logs,
                AssignmentTimeout = hangs ? TimeSpan.FromMilliseconds(100) : Eventually.Limit,
                QueuesAssigned = (_, _) => hangs ? new(new TaskCompletionSource().Task) : ValueTask.CompletedTask,
                QueuesRevoked = static (_, _) => throw new InvalidOperationException("a defect"),
            },
            Received.HandleAsync, Ct))
        {
            await Producer.SendAsync(Message(topic, "1"), Ct);
            await Received.HasAsync(1);
        }

        Assert.True(Logs.Contains(logged));
    }
}
