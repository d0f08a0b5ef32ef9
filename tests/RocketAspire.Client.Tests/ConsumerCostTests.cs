using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>The requests of starts, stops and outages with many groups, queues and topics.</summary>
public sealed class ConsumerCostTests() : OnScriptedCluster(Queues)
{
    private const int Queues = 50;
    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    [Fact]
    public async Task The_start_of_a_group_neither_registers_nor_rebalances_the_other_groups_of_its_client()
    {
        const int Groups = 40;
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var (broker, consumers) = (cluster["broker-a"], new List<RocketMQConsumer>());
        await using var client = new RocketMQClient(new() { NameServers = [cluster.NameServers], HeartbeatInterval = Never });
        try
        {
            for (var i = 0; i < Groups; i++)
            {
                var options = cluster.Consumer() with { Client = client, Group = $"g{i}", RebalanceInterval = Never };
                consumers.Add(await RocketMQConsumer.StartAsync(options, new Received().HandleAsync, Ct));
                await consumers[i].WaitUntilAssignedAsync(Ct);
            }

            var heartbeats = broker.Requests.Where(static request => request.Code == RequestCode.HeartBeat)
                .Select(static request => HeartbeatData.Decode(request.Body.Span));
            Assert.InRange(heartbeats.Sum(static heartbeat => heartbeat.Consumers.Count), Groups, 4 * Groups);
            Assert.InRange(broker.Count(RequestCode.GetConsumerListByGroup), Groups, 6 * Groups);
            Assert.All(Enumerable.Range(0, Groups), i => Assert.Equal([client.ClientId], broker.Content.Members($"g{i}")));
        }
        finally
        {
            foreach (var consumer in consumers) await consumer.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_stop_stores_only_the_queues_that_have_changed()
    {
        await using var consumer = await CommittedAsync(Cluster);
        Broker.Content.Store(7, "b", "unfinished");
        await ReadAsync(consumer, 2, commits: false);
        Broker.Requests.Clear();

        await consumer.DisposeAsync();

        var visits = Broker.Requests.Where(static one => one.Code is RequestCode.UpdateConsumerOffset or RequestCode.QueryConsumerOffset);
        Assert.All(visits, static request => Assert.Equal("7", request.ExtFields["queueId"]));
        Assert.Equal(Enumerable.Range(0, Queues).Select(static queue => queue == 7 ? 2L : 1), ProgressAt(Broker));
    }

    [Fact]
    public async Task A_stop_stores_the_unchanged_queues_too_after_the_broker_has_restarted()
    {
        await using var consumer = await CommittedAsync(Cluster);
        await Broker.StopAsync();
        Broker.Content.LoseProgress();
        await Broker.StartAgainAsync();
        Broker.Content.Store(7, "b", "unfinished");
        await ReadAsync(consumer, 2, commits: false);

        await consumer.DisposeAsync();

        Assert.Equal(Enumerable.Range(0, Queues).Select(static queue => queue == 7 ? 2L : 1), ProgressAt(Broker));
    }

    [Fact]
    public async Task The_periodic_save_restores_the_lost_offsets_of_idle_queues()
    {
        for (var queue = 0; queue < Queues; queue++) Broker.Content.Store(queue, "a");
        await using var consumer = await RocketMQConsumer.StartAsync(Cluster.Consumer(), new Received().HandleAsync, Ct);
        await Eventually.TrueAsync("the offsets", () => ProgressAt(Broker).All(static offset => offset == 1));
        Broker.Requests.Clear();
        await Eventually.TrueAsync("two more saves", () => Broker.Count(RequestCode.QueryConsumerOffset) > 2 * Queues);

        Broker.Content.LoseProgress();

        await Eventually.TrueAsync("the offsets again", () => ProgressAt(Broker).All(static offset => offset == 1));
    }

    /// <summary>Returns a consumer that has read and committed one message in each queue, and that saves nothing by the clock.</summary>
    private static async Task<RocketMQLitePullConsumer> CommittedAsync(ScriptedCluster cluster)
    {
        for (var queue = 0; queue < Queues; queue++) cluster["broker-a"].Content.Store(queue, "a");
        var consumer = await RocketMQLitePullConsumer.StartAsync(
            new()
            {
                NameServers = cluster.NameServers,
                Group = "consumers",
                Subscriptions = [ScriptedCluster.Topic],
                RequestTimeout = Eventually.Limit,
                AutoCommitInterval = Never,
            },
            Ct);
        await ReadAsync(consumer, Queues, commits: true);
        return consumer;
    }

    private static async Task ReadAsync(RocketMQLitePullConsumer consumer, int count, bool commits)
    {
        await foreach (var _ in consumer.ReadAllAsync(Ct))
        {
            if (--count > 0) continue;
            if (commits) await consumer.CommitAsync(Ct);
            return;
        }
    }

    private static IEnumerable<long> ProgressAt(ScriptedBroker broker) =>
        Enumerable.Range(0, Queues).Select(queue => broker.Content.Progress("consumers", queue));
}
