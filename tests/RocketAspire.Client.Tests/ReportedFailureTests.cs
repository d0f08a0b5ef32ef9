using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A call without its effect throws a documented exception or logs a warning.</summary>
public sealed class ReportedFailureTests
{
    private static readonly MessageQueue Queue = new(ScriptedCluster.Topic, "broker-a", 0);

    private readonly CollectedLogs _logs = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failed_commit_throws_and_the_next_one_stores_the_progress(bool isDown)
    {
        await using var cluster = await ScriptedCluster.StartAsync(1, 1, "broker-a");
        var broker = cluster["broker-a"];
        broker.Content.Store(0, "a");
        await using var puller = await PullerAsync(cluster.NameServers);
        await puller.AssignAsync([Queue], Ct);
        await using var reader = puller.ReadAllAsync(Ct).GetAsyncEnumerator(Ct);
        await reader.MoveNextAsync();
        if (isDown) await broker.StopAsync();
        else broker.Script = static (_, request, _) => new(request.CreateResponse(ResponseCode.SystemBusy));

        var failure = await Assert.ThrowsAnyAsync<RocketMQException>(() => puller.CommitAsync(Ct).AsTask());

        Assert.IsType(isDown ? typeof(RocketMQBrokersUnavailableException) : typeof(RocketMQResponseException), failure);
        Assert.True(failure.IsTransient);
        broker.Script = null;
        if (isDown) await broker.StartAgainAsync();
        // A commit can share a connection attempt that began while the broker was down.
        await Eventually.TrueAsync("a commit", async () => await Record.ExceptionAsync(() => puller.CommitAsync(Ct).AsTask()) is null);
        Assert.Equal(1, broker.Content.Progress("g", 0));
    }

    [Fact]
    public async Task Recalls_and_seeks_throw_a_RocketMQException_when_the_broker_cannot_be_reached()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("recallMessageEnable=true");
        await cluster.TopicAsync(1, Queue.Topic);
        var relay = cluster.StartRelay();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { NameServers = relay.NameServers }, Ct);
        var sent = await producer.SendAsync(new RocketMQMessage(Queue.Topic, "m"u8.ToArray()) { DeliverAfter = TimeSpan.FromHours(1) }, Ct);
        await using var puller = await PullerAsync(relay.NameServers);
        await puller.AssignAsync([Queue], Ct);
        relay.Refuse(cluster.Address());

        Task[] calls =
        [
            producer.RecallAsync(sent, Ct).AsTask(), puller.SeekToBeginAsync(Queue, Ct).AsTask(), puller.SeekToEndAsync(Queue, Ct).AsTask(),
            puller.GetCommittedAsync(Queue, Ct).AsTask(),
        ];

        foreach (var call in calls)
        {
            var failure = await Assert.ThrowsAsync<RocketMQBrokersUnavailableException>(() => call);
            Assert.True(failure is { IsTransient: true, InnerException: RemotingConnectException or RemotingSendException });
        }
    }

    [Fact]
    public Task The_wait_for_queues_ends_while_the_account_is_refused_and_succeeds_afterwards() =>
        Task.WhenAll(((bool[])[false, true]).Select(static async pops =>
        {
            await using var cluster = await ScriptedCluster.StartAsync(1, 1, "broker-a");
            cluster["broker-a"].Script = static (_, request, _) => new(request.CreateResponse(ResponseCode.NoPermission, "User unknown"));
            var options = cluster.Consumer() with
            {
                Pop = pops,
                ConsumeFromWhere = ConsumeFromWhere.LastOffset,
                RequestTimeout = TimeSpan.FromSeconds(1),
            };
            await using var consumer = await RocketMQConsumer.StartAsync(options, new Received().HandleAsync, Ct);

            var refusal = await Assert.ThrowsAsync<RocketMQResponseException>(WaitAsync);

            Assert.Equal(ResponseCode.NoPermission, refusal.Code);
            // Without progress, the consumer would search its start by time, which scripted brokers don't offer.
            cluster["broker-a"].Content.SetProgress(options.Group, 0, 0);
            cluster["broker-a"].Script = null;
            await consumer.SubscribeAsync(Queue.Topic, Ct);
            await WaitAsync();

            Task WaitAsync() => consumer.WaitUntilAssignedAsync(Ct).SoonAsync();
        }));

    [Fact]
    public async Task A_consumer_that_starts_at_the_first_message_does_not_wait_for_an_unreachable_broker()
    {
        await using var cluster = await ScriptedCluster.StartAsync(1, 1, "broker-a", "broker-b");
        var (broker, received) = (cluster["broker-a"], new Received());
        await broker.StopAsync();
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(), received.HandleAsync, Ct);

        await consumer.WaitUntilAssignedAsync(Ct).SoonAsync();

        broker.Content.Store(0, "a");
        await broker.StartAgainAsync();
        await received.HasAsync(1);
    }

    [Fact]
    public async Task Misspelt_names_cause_warnings()
    {
        await using var cluster = await ScriptedCluster.StartAsync(1, 1, "broker-a");
        await using var puller = await PullerAsync(cluster.NameServers);
        await using var consumer =
            await RocketMQConsumer.StartAsync(cluster.Consumer() with { LoggerFactory = _logs }, new Received().HandleAsync, Ct);
        await puller.AssignAsync([Queue], Ct);
        consumer.PauseTopics(Queue.Topic);
        Assert.Empty(_logs.Warnings);

        await puller.AssignAsync([Queue with { Topic = "Assigned" }, Queue with { BrokerName = "broker-x" }], Ct);
        consumer.PauseTopics("Paused");
        await consumer.SubscribeAsync("Subscribed", Ct);

        foreach (var name in (string[])["Assigned", "broker-x", "Paused", "Subscribed"])
            await Eventually.TrueAsync($"a warning about {name}", () => _logs.Warnings.Any(line => line.Contains(name)));
    }

    [Fact]
    public async Task A_refused_account_causes_a_warning_for_assigned_queues()
    {
        await using var cluster = await ScriptedCluster.StartAsync(1, 1, "broker-a");
        cluster["broker-a"].Script = static (_, request, _) => new(request.CreateResponse(ResponseCode.NoPermission, "User unknown"));
        await using var puller = await PullerAsync(cluster.NameServers);

        await puller.AssignAsync([Queue], Ct);

        Assert.Contains(_logs.Warnings, static line => line.Contains("User unknown"));
    }

    private ValueTask<RocketMQLitePullConsumer> PullerAsync(string nameServers) => RocketMQLitePullConsumer.StartAsync(
        new()
        {
            NameServers = nameServers,
            Group = "g",
            AutoCommit = false,
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
            LoggerFactory = _logs,
        },
        Ct);
}
