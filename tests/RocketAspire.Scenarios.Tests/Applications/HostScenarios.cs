using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.Scenarios.Tests.Producers;
using RocketAspire.TestSupport;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Applications;

internal static class HostScenarios
{
    [Scenario]
    public static async Task<string> A_service_with_default_settings_sends_and_receives(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(queues: 4, everywhere: true), await scenario.GroupAsync());
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.AddRocketMQProducer(Service.Connection);
            builder.AddRocketMQConsumer<Collector>(Service.Connection, settings => Service.Subscribe(settings, group, topic));
        });
        var sent = await service.SendAsync(100, i => Message(topic, i));
        var received = await service.Inbox.NumbersAsync(0, 100);
        Assert.Equal(sent.Select(static result => result.MessageId), received.Select(static message => message.MessageId));
        return "100 ids";
    }

    [Scenario]
    public static async Task<string> The_health_check_of_a_running_cluster(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var service = await Service.StartAsync(scenario, static builder => builder.AddRocketMQProducer(Service.Connection));
        var before = await service.HealthAsync();
        await service.SendAsync(1, i => Message(topic, i));
        Assert.All([before, await service.HealthAsync()], static report => Assert.True(
            report.Status == HealthStatus.Healthy, $"{report.Status}: {Assert.Single(report.Entries).Value.Description}"));
        return $"{before.Status}";
    }

    [Scenario(DirectOnly = true)]
    public static async Task<string> The_health_check_without_a_cluster(Scenario scenario)
    {
        var service = await Service.StartAsync(scenario, static builder =>
            builder.AddRocketMQAdmin(Service.Connection, static settings => settings.ConnectionString = $"127.0.0.1:{FreePorts.Next()}"));
        var status = (await service.HealthAsync()).Status;
        Assert.NotEqual(HealthStatus.Healthy, status);
        return $"{status}";
    }

    [Scenario]
    public static async Task Settings_choose_namespace_filter_order_and_start(Scenario scenario)
    {
        var (topic, group) = (Scenario.NewName(), Scenario.NewName());
        await scenario.TopicAsync(name: $"south%{topic}");
        await scenario.GroupAsync(name: $"south%{group}");
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.AddKeyedRocketMQProducer(Service.Connection, settings =>
            {
                (settings.Namespace, settings.Group, settings.SendTimeout, settings.MaxRetries) = ("south", group, Scenario.Limit, 0);
                settings.DisableHealthChecks = settings.DisableTracing = settings.DisableMetrics = true;
            });
            builder.AddRocketMQConsumer<Collector>(Service.Connection, settings =>
            {
                (settings.Namespace, settings.Group, settings.RequestTimeout) = ("south", group, Scenario.Limit);
                settings.Subscriptions.Add(new() { Topic = topic, Expression = "a || b", ExpressionType = "TAG" });
                (settings.Orderly, settings.SynchronousHandlers, settings.ConsumeFromWhere) = (true, true, ConsumeFromWhere.FirstOffset);
                (settings.Concurrency, settings.PrefetchCount, settings.MaxReconsumeTimes, settings.ConsumeTimeout) =
                    (2, 4, 1, Scenario.Limit);
                (settings.DisableHealthChecks, settings.NamespaceV2) = (true, "one");
            });
        });
        var producer = service.Services.GetRequiredKeyedService<IRocketMQProducer>(Service.Connection);
        for (var i = 0; i < 21; i++) await producer.SendAsync(Message(topic, i) with { Tag = i % 2 == 0 ? "a" : "c" }, scenario.Ct);
        Assert.Equal(Enumerable.Range(0, 11).Select(static i => 2 * i), (await service.Inbox.DistinctAsync(11)).Select(Clients.Number));
    }

    [Scenario]
    public static async Task Broadcasting_services_each_receive_all_and_one_pauses(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        Service[] services = [await StartAsync(), await StartAsync()];
        var consumers = Array.ConvertAll(services, static service => service.Services.GetRequiredService<IRocketMQConsumers>());
        await scenario.UntilAsync("both consumers", () => consumers.All(static one => one.Running.Count == 1));
        await Task.WhenAll(consumers.Select(one => one.Running[0].WaitUntilAssignedAsync(scenario.Ct)));
        consumers[0].Pause("mistyped");
        Assert.Contains(scenario.Log.Lines, static line => line.Contains("mistyped", StringComparison.Ordinal));
        consumers[1].Pause(group);
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 5);
        await services[0].Inbox.NumbersAsync(0, 5);
        Assert.Empty(services[1].Inbox.All);
        consumers[1].Resume(group);
        await services[1].Inbox.NumbersAsync(0, 5);

        Task<Service> StartAsync() => Service.StartAsync(scenario, builder =>
            builder.AddRocketMQConsumer<Collector>(Service.Connection, settings =>
            {
                Service.Subscribe(settings, group, topic);
                settings.Broadcasting = true;
            }));
    }

    [Scenario]
    public static async Task A_generated_serializer_reads_the_payloads_of_the_default_one(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var orders = new ConcurrentQueue<Order>();
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.Services.AddSingleton(orders).AddSingleton<IPayloadSerializer>(new JsonPayloadSerializer(OrderJson.Default));
            builder.AddRocketMQProducer(Service.Connection);
            builder.AddRocketMQConsumer<OrderHandler, Order>(Service.Connection, settings => Service.Subscribe(settings, group, topic));
        });
        await service.SendAsync(1, _ => RocketMQMessage.Of(topic, new Order(4711, "lamp")));
        await scenario.UntilAsync("the order", () => !orders.IsEmpty);
        Assert.Equal(new Order(4711, "lamp"), orders.First());
    }

    [Scenario(DirectOnly = true)]
    public static async Task A_serializer_that_lacks_the_payload_fails_the_start(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Service.StartAsync(scenario, builder =>
        {
            builder.Services.AddSingleton<IPayloadSerializer>(new JsonPayloadSerializer(NumberJson.Default));
            builder.AddRocketMQConsumer<OrderHandler, Order>(Service.Connection, settings => Service.Subscribe(settings, group, topic));
        }));
        Assert.Contains($"typeof({nameof(Order)})", error.Message, StringComparison.Ordinal);
    }

    /// <summary>As <c>WebApplicationFactory</c> adds it.</summary>
    [Scenario]
    public static async Task Configuration_that_is_added_after_the_registration_counts(Scenario scenario)
    {
        const string Key = $"ConnectionStrings:{Service.Connection}";
        var topic = await scenario.TopicAsync();
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.Configuration[Key] = $"127.0.0.1:{FreePorts.Next()}";
            builder.AddKeyedRocketMQAdmin(Service.Connection);
            builder.Configuration.AddInMemoryCollection([new(Key, scenario.NameServers)]);
        });
        Assert.NotNull(await service.Services.GetRequiredKeyedService<RocketMQAdmin>(Service.Connection).GetRouteAsync(topic, scenario.Ct));
    }

    [Scenario]
    public static async Task A_restarted_service_answers_the_check_without_having_sent(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(type: "TRANSACTION", everywhere: true), Scenario.NewName());
        var half = await TransactionalScenarios.LeaveOpenAsync(scenario, topic, group);
        await Service.StartAsync(scenario, builder => builder.AddRocketMQProducer(
            Service.Connection,
            settings =>
            {
                settings.Group = group;
                if (!scenario.IsDirect) settings.TransactionTopics.Add(topic);
            },
            static (_, options) => options with { TransactionChecker = static (_, _) => new(TransactionState.Commit) }));
        await scenario.ReceiveAsync(topic, [half.MessageId]);
    }

    private sealed class OrderHandler(ConcurrentQueue<Order> orders) : IRocketMQMessageHandler<Order>
    {
        public ValueTask<ConsumeResult> HandleAsync(Order payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            orders.Enqueue(payload);
            return new(ConsumeResult.Success);
        }
    }
}

internal sealed record Order(int Id, string Item);

[JsonSerializable(typeof(Order))]
internal sealed partial class OrderJson : JsonSerializerContext;

[JsonSerializable(typeof(int))]
internal sealed partial class NumberJson : JsonSerializerContext;
