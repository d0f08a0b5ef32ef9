using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Brokers that come back after seconds, and others that never do.</summary>
public sealed class RestartedBrokerTests
{
    // Far more than a test may take: what happens sooner was not left to the usual rounds.
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    [Fact]
    public async Task Producers_and_consumers_use_a_broker_soon_after_it_is_back_each_time()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 2, "broker-a", "broker-b");
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { RouteInterval = Long, HeartbeatInterval = Long }, Ct);
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer() with { RouteInterval = Long, HeartbeatInterval = Long, RebalanceInterval = Long }, received.HandleAsync, Ct);
        await SendToBothAsync();

        for (var i = 0; i < 2; i++)
        {
            cluster.Hidden["broker-b"] = true;
            await cluster["broker-b"].StopAsync();
            await Eventually.TrueAsync("a route without it", () => producer.Client.Routes.MasterOf("broker-b") is null && QueuesOfB() == 0);
            await cluster["broker-b"].StartAgainAsync();
            cluster.Hidden.Clear();

            await Eventually.TrueAsync("its queues at the consumer", () => QueuesOfB() == 2);
            await SendToBothAsync();
        }

        int QueuesOfB() => consumer.Assignment.Count(static queue => queue is { BrokerName: "broker-b", Topic: ScriptedCluster.Topic });

        Task SendToBothAsync() => Eventually.TrueAsync("a message through broker-b", async () =>
        {
            var sent = await producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, new byte[1]), Ct);
            if (sent.Queue.BrokerName != "broker-b") return false;
            await Eventually.TrueAsync("that message", () => received.Messages.Any(message => message.MessageId == sent.MessageId));
            return true;
        });
    }

    [Fact]
    public async Task A_broker_that_was_slow_before_its_restart_gets_its_share_at_once()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a", "broker-b");
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        cluster["broker-b"].Script = static async (_, request, work) =>
        {
            // So slow an answer lets its broker rest for a minute.
            if (request.Code == Protocol.Remoting.RequestCode.SendMessageV2) await TestClock.DelayAsync(TimeSpan.FromSeconds(1.1));
            return await work();
        };
        await SendToAsync("broker-b");
        cluster["broker-b"].Script = null;

        cluster.Hidden["broker-b"] = true;
        await cluster["broker-b"].StopAsync();
        await Eventually.TrueAsync("a route without it", () => producer.Client.Routes.MasterOf("broker-b") is null);
        await cluster["broker-b"].StartAgainAsync();
        cluster.Hidden.Clear();

        await SendToAsync("broker-b");

        Task SendToAsync(string broker) => Eventually.TrueAsync($"a message at {broker}", async () =>
            (await producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, new byte[1]), Ct)).Queue.BrokerName == broker);
    }

    [Fact]
    public async Task A_topic_that_every_name_server_has_forgotten_is_forgotten_after_an_hour()
    {
        var clock = new ManualTimeProvider();
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 2, queues: 4, "broker-a");
        var options = new RocketMQClientOptions { NameServers = NameServerList.Parse(cluster.NameServers), Time = clock };
        await using var client = new RocketMQClient(options with { RequestTimeout = TimeSpan.FromDays(1) });
        Assert.NotNull(await client.Routes.GetAsync(ScriptedCluster.Topic, Ct));

        cluster.Hidden["broker-a"] = true;
        await AdvanceAsync(TimeSpan.FromMinutes(30));
        Assert.Contains("broker-a", client.Routes.Brokers.Keys);
        await AdvanceAsync(TimeSpan.FromMinutes(40));

        await Eventually.TrueAsync("no broker", async () =>
        {
            await AdvanceAsync(TimeSpan.FromMinutes(1));
            return client.Routes.Brokers.Count == 0;
        });
        Assert.Null(await client.Routes.GetAsync(ScriptedCluster.Topic, Ct));

        async Task AdvanceAsync(TimeSpan by)
        {
            // Each minute is one in which the client has asked.
            for (var minute = 0; minute < by.TotalMinutes; minute++)
            {
                var asked = cluster.Asked.Count;
                clock.Advance(TimeSpan.FromMinutes(1));
                await Eventually.TrueAsync("a question", () =>
                {
                    if (cluster.Asked.Count > asked || client.Routes.Brokers.Count == 0) return true;
                    // The minute may have passed while the client was still busy with the question before: its next pause begins now.
                    clock.Advance(TimeSpan.FromMilliseconds(100));
                    return false;
                });
            }
        }
    }

    [Fact]
    public async Task A_broker_that_stays_away_is_called_less_and_less_often()
    {
        var clock = new ManualTimeProvider();
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 4, "broker-a");
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { Time = clock }, Ct);
        await producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, new byte[1]), Ct);
        await cluster["broker-a"].StopAsync();
        await StepAsync(10);

        // Each heartbeat that fails is followed by a question for all routes.
        clock.Advance(TimeSpan.FromHours(1));
        await StepAsync(10);
        var asked = cluster.Asked.Count;
        await StepAsync(60);

        Assert.InRange(cluster.Asked.Count - asked, 0, 15);

        async Task StepAsync(int times)
        {
            for (var i = 0; i < times; i++)
            {
                clock.Advance(TimeSpan.FromSeconds(2));
                await TestClock.DelayAsync(TimeSpan.FromMilliseconds(10));
            }
        }
    }
}
