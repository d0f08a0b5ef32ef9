using DotNetCore.CAP;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Integration;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Starts and stops beside a frozen node. A timeout for each topic or group would exceed each limit by far.</summary>
public sealed class SilentNodeCostTests
{
    private const int Many = 30;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task A_silent_name_server_delays_the_start_once_for_all_topics()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (relay, topics) = (cluster.StartRelay(), await TopicsAsync(cluster));
        relay.Freeze();
        var servers = $"{relay.NameServers};{cluster.NameServers}";

        await Task.WhenAll(StartAsync(), AssignAsync()).SoonAsync();

        async Task StartAsync()
        {
            var options = cluster.Consumer(topics[0]) with { NameServers = servers, Subscriptions = [.. topics], RequestTimeout = Timeout };
            await using var consumer = await RocketMQConsumer.StartAsync(options, new Received().HandleAsync, Ct);
            await consumer.WaitUntilAssignedAsync(Ct);
        }

        async Task AssignAsync()
        {
            await using var puller = await RocketMQLitePullConsumer.StartAsync(
                new() { NameServers = servers, Group = "pullers", RequestTimeout = Timeout }, Ct);
            await puller.AssignAsync([.. topics.Select(static topic => new MessageQueue(topic, "broker-a", 0))], Ct);
        }
    }

    [Fact]
    public async Task Topics_of_a_frozen_broker_do_not_hold_up_the_others()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var (relay, shared) = (cluster.StartRelay(), await TopicsAsync(cluster, 10));
        var frozen = Enumerable.Range(0, Many).Select(static i => $"OnlyA{i}").ToList();
        foreach (var topic in frozen) await cluster.Admin.Topics.CreateOrUpdateAsync(cluster.Address(), new() { TopicName = topic }, Ct);
        await Eventually.TrueAsync("the routes", async () => await cluster.Admin.GetRouteAsync(frozen[^1], Ct) is not null);
        relay.Freeze(cluster.Address());
        var options = cluster.Consumer(shared[0]) with
        {
            NameServers = relay.NameServers,
            Subscriptions = [.. frozen, .. shared],
            RequestTimeout = Timeout,
        };

        await using var consumer = await RocketMQConsumer.StartAsync(options, new Received().HandleAsync, Ct);

        await Eventually.TrueAsync(
            "the shared topics", () => !shared.Except(consumer.Assignment.Select(static queue => queue.Topic)).Any());
    }

    [Fact]
    public async Task Members_of_one_client_wait_once_when_they_stop_and_the_other_broker_gets_the_progress()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var (relay, topics, received, logs) = (cluster.StartRelay(), await TopicsAsync(cluster), new Received(), new CollectedLogs());
        await using var client = new RocketMQClient(new() { NameServers = [relay.NameServers], RequestTimeout = Timeout }, logs);
        var producers = await Task.WhenAll(topics.Select(topic =>
            RocketMQProducer.StartAsync(new() { Client = client, Group = topic }, Ct).AsTask()));
        var options = new RocketMQConsumerOptions
        {
            Client = client,
            Group = "readers",
            Subscriptions = [.. topics],
            Orderly = true,
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        var queue = new MessageQueue(topics[0], "broker-b", 0);
        await producers[0].SendAsync(new RocketMQMessage(queue.Topic, "m"u8.ToArray()), queue, Ct);
        await producers[0].SendAsync(new RocketMQMessage(queue.Topic, "m"u8.ToArray()), queue with { BrokerName = "broker-a" }, Ct);
        await received.HasAsync(2);
        relay.Freeze(cluster.Address());

        await consumer.DisposeAsync().AsTask().SoonAsync();
        await Task.Run(async () =>
        {
            foreach (var producer in producers) await producer.DisposeAsync();
        }, Ct).SoonAsync();

        Assert.Equal(1, await cluster.ProgressAsync("readers", queue));
        Assert.True(logs.Contains("stops without storing its progress at broker-a"));
    }

    [Fact]
    public async Task Receivers_of_one_host_wait_together_for_a_silent_name_server()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var relay = cluster.StartRelay();
        relay.Freeze();
        await using var application = new TestApplication(relay.NameServers);
        foreach (var name in Enumerable.Range(0, Many).Select(static i => $"receiver{i}"))
        {
            application.Builder.AddKeyedRocketMQReceiver(name, settings =>
            {
                (settings.ConnectionString, settings.Group, settings.RequestTimeout) = (relay.NameServers, name, Timeout);
                settings.Subscriptions.Add(new() { Topic = "Orders" });
            });
        }

        await application.StartAsync().SoonAsync();
        await application.DisposeAsync().AsTask().SoonAsync();
    }

    [Fact]
    public async Task A_service_of_the_application_starts_only_after_a_slow_receiver_has_tried_to_join()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var relay = cluster.StartRelay();
        relay.Freeze();
        await using var application = new TestApplication(relay.NameServers);
        var (before, after) = (new StartTime(), new StartTime());
        application.Builder.Services.AddSingleton<IHostedService>(before);
        application.Builder.AddRocketMQReceiver("rocketmq", static settings =>
        {
            (settings.Group, settings.RequestTimeout) = ("receiver", 2 * Timeout);
            settings.Subscriptions.Add(new() { Topic = "Orders" });
        });
        application.Builder.Services.AddSingleton<IHostedService>(after);

        await application.StartAsync();

        Assert.InRange(TestClock.Current.GetElapsedTime(before.At, after.At), 1.9 * Timeout, TimeSpan.MaxValue);
    }

    [Fact]
    public async Task CAP_creates_its_topics_together_beside_a_frozen_broker()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var relay = cluster.StartRelay();
        relay.Freeze(cluster.Address());
        await using var application = new TestApplication(relay.NameServers);
        application.Builder.Services.AddSingleton<Subscriber>().AddCap(static cap =>
        {
            cap.RegisterExtension(new MemoryStorage());
            cap.UseRocketMQ("rocketmq");
        });

        await application.StartAsync();

        await Task.WhenAll("ABCDEFGHIJKL".Select(name =>
            Eventually.TrueAsync($"topic {name}", async () => await cluster.Admin.GetRouteAsync($"{name}", Ct) is not null)));
        relay.Restore();
    }

    private static Task<string[]> TopicsAsync(EmbeddedCluster cluster, int count = Many) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(i => cluster.TopicAsync(queues: 1, $"Topic{i}")));

    private sealed class Subscriber : ICapSubscribe
    {
        public int Count { get; private set; }

        [CapSubscribe("A"), CapSubscribe("B"), CapSubscribe("C"), CapSubscribe("D"), CapSubscribe("E"), CapSubscribe("F")]
        [CapSubscribe("G"), CapSubscribe("H"), CapSubscribe("I"), CapSubscribe("J"), CapSubscribe("K"), CapSubscribe("L")]
        public void Handle() => Count++;
    }

    private sealed class StartTime : IHostedService
    {
        public long At { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken)
        {
            At = TestClock.Current.GetTimestamp();
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
