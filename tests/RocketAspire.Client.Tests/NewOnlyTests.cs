using System.Text;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Groups that begin with new messages: everything that arrives after their start, and nothing from before.</summary>
public sealed class NewOnlyTests
{
    [Fact]
    public async Task The_first_messages_of_a_later_topic_are_new()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = $"Later-{Guid.NewGuid():N}";
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(Options(cluster, topic), received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);

        for (var i = 0; i < 8; i++) await producer.SendAsync(Message(topic, i), Ct);

        await received.HasAsync(8);
        Assert.Equal(Enumerable.Range(0, 8).Select(static i => $"{i}"), received.Texts.Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_gets_no_queue_fixes_the_start_of_its_group(bool subscribesLater)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, received) = (await cluster.TopicAsync(queues: 1), new Received());
        await SendToEachAsync(cluster, topic, 1, "old");
        await cluster.ReadAsync(topic, 1);
        var options = Options(cluster, topic);
        var first = options with { Subscriptions = [subscribesLater ? await cluster.TopicAsync() : topic], AllocateStrategy = new None() };
        await using (var idle = await RocketMQConsumer.StartAsync(first, received.HandleAsync, Ct))
        {
            if (subscribesLater) await idle.SubscribeAsync(topic, Ct);
            await idle.WaitUntilAssignedAsync(Ct);
        }

        await SendToEachAsync(cluster, topic, 1, "new");
        await cluster.ReadAsync(topic, 2);
        await using var later = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);

        await received.HasAsync(1);
        Assert.Equal(["new0"], received.Texts);
    }

    [Fact]
    public async Task The_first_messages_of_a_later_queue_are_new()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await producer.SendAsync(Message(topic, "old"), Ct);
        await cluster.ReadAsync(topic, 1);
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(Options(cluster, topic), received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);

        await cluster.Admin.CreateTopicAsync(cluster.Address(), new() { TopicName = topic, ReadQueueNums = 2, WriteQueueNums = 2 }, Ct);
        var later = new MessageQueue(topic, "broker-a", 1);
        await new MessageSender(cluster.Connection).SendAsync(cluster.Address(), later, Message(topic, "new"), Ct);
        Assert.DoesNotContain(later, consumer.Assignment);

        await received.HasAsync(1);
        Assert.Equal(["new"], received.Texts);
    }

    [Theory]
    [InlineData("", MessageModel.Clustering, ConsumeFromWhere.NewOnly)]
    [InlineData("behaveLike=4.9", MessageModel.Clustering, ConsumeFromWhere.NewOnly)]
    [InlineData("behaveLike=5.3", MessageModel.Clustering, ConsumeFromWhere.NewOnly)]
    [InlineData("", MessageModel.Broadcasting, ConsumeFromWhere.LastOffset)]
    public async Task Queues_that_were_added_while_the_service_was_stopped_are_read_from_their_start(
        string release, MessageModel model, ConsumeFromWhere from)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(release);
        using var folder = new TemporaryFolder();
        var topic = await cluster.TopicAsync(queues: 2);
        var file = model == MessageModel.Broadcasting ? folder["offsets.json"] : null;
        var options = Options(cluster, topic) with { MessageModel = model, ConsumeFromWhere = from, OffsetFile = file };
        var received = new Received();
        await SendToEachAsync(cluster, topic, 2, "old");
        await using (var earlier = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct))
            await earlier.WaitUntilAssignedAsync(Ct);

        await cluster.TopicAsync(queues: 4, topic);
        await SendToEachAsync(cluster, topic, 4, "new");
        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);

        await received.HasAsync(4);
        Assert.Equal(["new0", "new1", "new2", "new3"], received.Texts.Order());
    }

    [Fact]
    public async Task Members_of_a_new_group_that_start_together_receive_no_old_message()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 8);
        await SendToEachAsync(cluster, topic, 8, "old");
        var (options, received) = (Options(cluster, topic), new Received());
        var members = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct).AsTask()));
        await Task.WhenAll(members.Select(static member => member.WaitUntilAssignedAsync(Ct)));

        await SendToEachAsync(cluster, topic, 8, "new");

        await Eventually.TrueAsync("a new message of each queue", () => received.Texts.Distinct().Count() >= 8);
        foreach (var member in members) await member.DisposeAsync();
        Assert.Equal(Enumerable.Range(0, 8).Select(static i => $"new{i}"), received.Texts.Distinct().Order());
    }

    [Fact]
    public async Task A_broker_that_appears_after_the_start_delivers_none_of_its_old_messages()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9", "broker-a", "broker-b");
        var topic = await cluster.TopicAsync(queues: 1);
        await SendToEachAsync(cluster, topic, 1, "old");
        await cluster.StopBrokerAsync("broker-a");
        await Eventually.TrueAsync(
            "a route without broker-a", async () => (await cluster.Admin.GetRouteAsync(topic, Ct))?.QueueDatas.Count == 1);
        var (options, received) = (Options(cluster, topic), new Received());
        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);

        await cluster.StartBrokerAsync("broker-a");
        await Eventually.TrueAsync("the queue", () => consumer.Assignment.Contains(new(topic, "broker-a", 0)));
        await consumer.WaitUntilAssignedAsync(Ct);
        await SendToEachAsync(cluster, topic, 1, "new");

        await Eventually.TrueAsync("the new message", () => received.Texts.Contains("new0"));
        Assert.Equal(["new0"], received.Texts);
    }

    [Fact]
    public async Task A_start_that_another_member_stores_between_two_questions_is_not_taken_for_zero()
    {
        await using var cluster = new StubCluster();
        var table = Encoding.UTF8.GetBytes("""{"offsetTable":{"T@g":{"0":5}}}""");
        var broker = await cluster.ServeAsync(
            (RequestCode.QueryConsumerOffset, static request => request.Offset(0)),
            (RequestCode.GetAllConsumerOffset, request => request.CreateResponse(ResponseCode.Success, body: table)));
        var names = await cluster.ServeRoutesAsync(() => StubAnswers.Route(queues: 1, ("broker-a", new() { [0] = broker })));
        await using var client = new RocketMQClient(new() { NameServers = [names] });
        await client.Routes.GetAsync("T", Ct);

        Assert.Equal(5, await new Consuming.ConsumerGroupCalls(client, "g").StoredOffsetAsync(new("T", "broker-a", 0), Ct));
    }

    [Fact]
    public async Task A_time_that_the_start_would_ignore_is_refused()
    {
        var options = new RocketMQConsumerOptions
        {
            NameServers = "127.0.0.1:1",
            Group = "g",
            Subscriptions = ["T"],
            ConsumeFromTime = DateTimeOffset.UnixEpoch,
        };

        var refusal = await Assert.ThrowsAsync<ArgumentException>(
            () => RocketMQConsumer.StartAsync(options, new Received().HandleAsync, Ct).AsTask());

        Assert.Contains("set ConsumeFromWhere to Timestamp", refusal.Message);
    }

    private static async Task SendToEachAsync(EmbeddedCluster cluster, string topic, int queues, string name)
    {
        var sender = new MessageSender(cluster.Connection);
        for (var i = 0; i < queues; i++)
            await sender.SendAsync(cluster.Address(), new(topic, "broker-a", i), Message(topic, $"{name}{i}"), Ct);
        // The test's clock moves in steps, and a message from the very millisecond of a consumer's start counts as new.
        await TestClock.DelayAsync(TimeSpan.FromMilliseconds(1));
    }

    private static RocketMQConsumerOptions Options(EmbeddedCluster cluster, string topic) =>
        cluster.Consumer(topic) with { ConsumeFromWhere = ConsumeFromWhere.NewOnly, RouteInterval = TimeSpan.FromSeconds(3) };

    private sealed class None : IAllocateStrategy
    {
        public string Name => "NONE";

        public IReadOnlyList<MessageQueue> Allocate(string clientId, IReadOnlyList<MessageQueue> queues, IReadOnlyList<string> clientIds) =>
            [];
    }
}
