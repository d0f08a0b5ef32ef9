using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>
/// A broker that is frozen: it keeps its connections, takes new ones, and answers nothing. Every time limit here is far longer than the
/// test may take.
/// </summary>
public sealed class SilentBrokerTests : OnStubCluster
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task Sends_to_it_go_to_another_broker_long_before_their_time_is_up()
    {
        var nameServer = await RouteAsync(Cluster, ("broker-a", 0, await FrozenAsync(Cluster)), ("broker-b", 0, await WellAsync(Cluster)));
        await using var producer = await ProducerAsync(nameServer);

        var results = await Task.WhenAll(
                Enumerable.Range(0, 10).Select(_ => producer.SendAsync(new RocketMQMessage("T", "m"u8.ToArray()), Ct).AsTask())
            )
            .SoonAsync();

        Assert.All(results, static result => Assert.Equal("broker-b", result.Queue.BrokerName));
    }

    [Fact]
    public async Task Sends_that_belong_there_wait_for_it()
    {
        var beats = 0;
        var frozen = await FrozenAsync(Cluster, () => Interlocked.Increment(ref beats));
        var nameServer = await RouteAsync(Cluster, ("broker-a", 0, frozen), ("broker-b", 0, await WellAsync(Cluster)));
        await using var producer = await ProducerAsync(nameServer);
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(Ct);

        var sending = producer
            .SendAsync(new RocketMQMessage("T", "m"u8.ToArray()), new MessageQueue("T", "broker-a", 0), giveUp.Token)
            .AsTask();

        // Two of them are the client's usual ones.
        await Eventually.TrueAsync("some signs of life to be asked for", () => Volatile.Read(ref beats) > 4);
        Assert.False(sending.IsCompleted);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
    }

    [Fact]
    public async Task A_pull_that_it_holds_goes_to_another_node_of_its_group()
    {
        var reached = 0;
        var slave = await Cluster.ServeAsync(
            (RequestCode.HeartBeat, static request => request.CreateResponse(0)),
            (RequestCode.PullMessage, _ =>
            {
                Interlocked.Increment(ref reached);
                return null;
            }
        ));
        using var folder = new TemporaryFolder();
        var nameServer = await RouteAsync(Cluster, ("broker-a", 0, await FrozenAsync(Cluster)), ("broker-a", 1, slave));
        var options = new RocketMQConsumerOptions
        {
            NameServers = nameServer,
            Group = "g",
            Subscriptions = ["T"],
            MessageModel = MessageModel.Broadcasting,
            OffsetFile = folder["offsets.json"],
            RequestTimeout = TimeSpan.FromSeconds(1),
            PollTimeout = Long,
        };
        await File.WriteAllBytesAsync(
            options.OffsetFile,
            new QueueOffsetsBody([KeyValuePair.Create(new MessageQueue("T", "broker-a", 0), 1L)]).Encode(quoteKeys: false),
            Ct
        );
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);

        await Eventually.TrueAsync("a pull at the slave", () => Volatile.Read(ref reached) > 0);
    }

    [Fact]
    public async Task What_its_group_knows_is_read_from_the_slave_and_the_next_question_does_not_wait_for_it_again()
    {
        var asked = 0;
        var master = await Cluster.ServeAsync((RequestCode.GetTopicStatsInfo, _ =>
            {
                Interlocked.Increment(ref asked);
                return null;
            }
        ));
        var nameServer = await RouteAsync(
            Cluster,
            ("broker-a", 0, master),
            ("broker-a", 1, await StatusAsync(Cluster, "broker-a")),
            ("broker-b", 0, await StatusAsync(Cluster, "broker-b"))
        );
        var admin = new RocketMQAdmin(
            Cluster.Connect(new RocketMQClientOptions { NameServers = [nameServer], RequestTimeout = TimeSpan.FromSeconds(1) })
        );

        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(
                ["broker-a", "broker-b"],
                (await admin.Topics.GetStatusAsync("T", Ct)).Select(static queue => queue.Key.BrokerName)
            );
        }

        Assert.Equal(1, asked);
    }

    [Fact]
    public async Task Without_a_slave_it_is_a_failure_or_a_gap_as_the_asker_wants_it()
    {
        var nameServer = await RouteAsync(
            Cluster,
            ("broker-a", 0, await Cluster.ServeAsync((RequestCode.GetTopicStatsInfo, static _ => null))),
            ("broker-b", 0, await StatusAsync(Cluster, "broker-b"))
        );
        var admin = new RocketMQAdmin(
            Cluster.Connect(new RocketMQClientOptions { NameServers = [nameServer], RequestTimeout = TimeSpan.FromSeconds(1) })
        );
        var gaps = new List<string>();

        await Assert.ThrowsAsync<RemotingTimeoutException>(() => admin.Topics.GetStatusAsync("T", Ct));
        var known = await admin
            .WithGaps((node, why) => gaps.Add($"{node.BrokerName}: {why.GetType().Name}"))
            .Topics.GetStatusAsync("T", Ct);

        Assert.Equal(["broker-b"], known.Select(static queue => queue.Key.BrokerName));
        Assert.Equal(["broker-a: RemotingTimeoutException"], gaps);
    }

    private static ValueTask<RocketMQProducer> ProducerAsync(string nameServer) =>
        RocketMQProducer.StartAsync(
            new()
            {
                NameServers = nameServer,
                Group = "g",
                RequestTimeout = Long,
                SendTimeout = Long,
                StopGrace = TimeSpan.Zero,
            },
            Ct
        );

    private static Task<string> StatusAsync(StubCluster cluster, string broker) =>
        cluster.ServeAsync(
            (RequestCode.GetTopicStatsInfo, request =>
                request.CreateResponse(
                    0,
                    body: new TopicStatsTable([
                        KeyValuePair.Create(new MessageQueue("T", broker, 0), new TopicOffset(0, 5, 0)),
                    ]).Encode(quoteKeys: false)
                )
            )
        );

    private static Task<string> FrozenAsync(StubCluster cluster, Action? onHeartbeat = null) => cluster.ServeAsync(
        (RequestCode.SendMessageV2, static _ => null),
        (RequestCode.PullMessage, static _ => null),
        (RequestCode.CheckClientConfig, static _ => null),
        (RequestCode.UnregisterClient, static request => request.CreateResponse(0)),
        (RequestCode.HeartBeat, _ =>
        {
            onHeartbeat?.Invoke();
            return null;
        }
    ));

    private static Task<string> WellAsync(StubCluster cluster) => cluster.ServeAsync(
        (RequestCode.HeartBeat, static request => request.CreateResponse(0)),
        (RequestCode.UnregisterClient, static request => request.CreateResponse(0)),
        (RequestCode.SendMessageV2, static request => request.Stored()));

    private static Task<string> RouteAsync(StubCluster cluster, params IReadOnlyList<(string Broker, long Id, string Address)> nodes)
    {
        var groups = nodes.GroupBy(
            static node => node.Broker,
            static (name, group) => (name, group.ToDictionary(static one => one.Id, static one => one.Address)));
        return cluster.ServeRoutesAsync(() => StubAnswers.Route(queues: 1, groups));
    }
}
