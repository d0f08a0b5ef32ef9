using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>Applications that register services without a host's builder, with payloads, and what their clients share.</summary>
public sealed class ServiceCollectionTests : OnEmbeddedCluster
{
    private readonly ConcurrentQueue<Order> _orders = [];

    [Fact]
    public async Task A_service_collection_gets_producer_and_handlers_of_payloads_that_share_their_connections()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await using var provider = ShopWithTwoGroups(topic);
        var hosted = provider.GetServices<IHostedService>().ToList();
        foreach (var service in hosted) await service.StartAsync(Ct);

        var producer = provider.GetRequiredService<IRocketMQProducer>();
        await producer.SendAsync(RocketMQMessage.Of(topic, new Order(1, "lamp")), Ct);
        await producer.SendAsync(new RocketMQMessage(topic, "no order"u8.ToArray()), Ct);
        await producer.SendAsync(RocketMQMessage.Of(topic, new Order(2, "vase")), Ct);
        await Eventually.TrueAsync("both orders in both groups", () => _orders.Count == 4);
        Assert.Equal([1, 1, 2, 2], _orders.Select(static order => order.Number).Order());

        var client = Assert.IsType<RocketMQProducer>(producer).Client.ClientId;
        foreach (var group in (string[])["parcels", "invoices"])
        {
            var members = await Cluster.Admin.Groups.GetConnectionsAsync(group, Ct);
            Assert.Equal([client], members!.Connections.Select(static member => member.ClientId));
            await Eventually.TrueAsync(
                "the unreadable message to be a dead letter",
                async () => (await Cluster.Admin.GetRouteAsync("%DLQ%" + group, Ct)) is not null);
        }

        foreach (var service in hosted) await service.StopAsync(Ct);
    }

    [Fact]
    public async Task Two_consumers_of_one_group_and_a_changed_connection_have_clients_of_their_own()
    {
        var configuration = Configuration(Cluster);
        var services = new ServiceCollection().AddLogging();
        services.AddKeyedRocketMQProducer(configuration, "rocketmq", static settings => settings.Group = "shop");
        services.AddRocketMQProducer(configuration, "rocketmq", static settings => settings.Group = "shop");
        services.AddKeyedRocketMQProducer(configuration, "slow", static settings => settings.Group = "other", static (_, options) =>
            options with { RequestTimeout = TimeSpan.FromSeconds(9) });
        await using var provider = services.BuildServiceProvider();
        RocketMQProducer[] producers =
        [
            provider.GetRequiredService<RocketMQProducer>(),
            provider.GetRequiredKeyedService<RocketMQProducer>("rocketmq"),
            provider.GetRequiredKeyedService<RocketMQProducer>("slow"),
        ];
        Assert.Equal(3, producers.Select(static producer => producer.Client).Distinct().Count());
    }

    [Fact]
    public async Task A_library_reads_an_applications_settings_and_shares_one_client_among_its_groups()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        var settings = new RocketMQClientSettings();
        settings.ReadFrom(Configuration(Cluster), "rocketmq");

        var producing = settings.Apply(new RocketMQProducerOptions { Group = "library" });
        await using var client = producing.CreateClient();
        await using var producer = await RocketMQProducer.StartAsync(producing with { Client = client }, Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            settings.Apply(new RocketMQConsumerOptions { Group = "readers", Subscriptions = [topic] }) with { Client = client },
            Received.HandleAsync,
            Ct);
        await producer.SendAsync(RocketMQMessage.Of(topic, "lamp"), Ct);
        await Received.HasAsync(1);
        Assert.Equal("lamp", Received.Messages.First().Read<string>());

        var unknown = new RocketMQClientSettings();
        unknown.ReadFrom(Configuration(Cluster), "rabbitmq");
        var problem = Assert.Throws<InvalidOperationException>(() => unknown.Apply(producing));
        Assert.Contains("ConnectionStrings:rabbitmq", problem.Message, StringComparison.Ordinal);
        Assert.Contains("rocketmq, slow", problem.Message, StringComparison.Ordinal);
        problem = Assert.Throws<InvalidOperationException>(() => new RocketMQClientSettings().Apply(producing));
        Assert.Equal("no name servers: set ConnectionString to addresses as 127.0.0.1:9876;127.0.0.1:9877", problem.Message);
    }

    [Fact]
    public async Task A_service_pauses_a_group_before_its_consumer_has_joined_and_resumes_it()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await using var provider = ShopWithTwoGroups(topic);
        var consumers = provider.GetRequiredService<IRocketMQConsumers>();
        consumers.Pause("parcels");
        await provider.GetRequiredService<IRocketMQProducer>().SendAsync(RocketMQMessage.Of(topic, new Order(1, "lamp")), Ct);
        var hosted = provider.GetServices<IHostedService>().ToList();
        foreach (var service in hosted) await service.StartAsync(Ct);

        await Eventually.TrueAsync("the other group to have it", () => _orders.Count == 1 && consumers.Running.Count == 2);
        var parcels = consumers.Running.Single(static consumer => consumer.Group == "parcels");
        await parcels.WaitUntilAssignedAsync(Ct);
        Assert.True(parcels.IsPaused);
        Assert.Single(_orders);

        consumers.Resume("parcels");
        await Eventually.TrueAsync("both groups to have it", () => _orders.Count == 2);
        foreach (var service in hosted) await service.StopAsync(Ct);
        Assert.Empty(consumers.Running);
    }

    private ServiceProvider ShopWithTwoGroups(string topic)
    {
        var configuration = Configuration(Cluster);
        var services = new ServiceCollection().AddLogging().AddSingleton(_orders);
        services.AddRocketMQProducer(configuration, "rocketmq", static settings => settings.Group = "shop");
        services.AddRocketMQConsumer<OrderHandler, Order>(configuration, "rocketmq", Consume(topic, "parcels"));
        services.AddRocketMQConsumer<OrderHandler, Order>(configuration, "rocketmq", Consume(topic, "invoices"));
        return services.BuildServiceProvider();
    }

    private static IConfiguration Configuration(EmbeddedCluster cluster) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(
                [new("ConnectionStrings:rocketmq", cluster.NameServers), new("ConnectionStrings:slow", cluster.NameServers)])
            .Build();

    private static Action<RocketMQConsumerSettings> Consume(string topic, string group) => settings =>
    {
        settings.Group = group;
        settings.ConsumeFromWhere = ConsumeFromWhere.FirstOffset;
        settings.Subscriptions.Add(new RocketMQSubscriptionSettings { Topic = topic });
    };

    private sealed record Order(int Number, string Item);

    private sealed class OrderHandler(ConcurrentQueue<Order> orders) : IRocketMQMessageHandler<Order>
    {
        public ValueTask<ConsumeResult> HandleAsync(Order payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            orders.Enqueue(payload);
            return ValueTask.FromResult(ConsumeResult.Success);
        }
    }
}
