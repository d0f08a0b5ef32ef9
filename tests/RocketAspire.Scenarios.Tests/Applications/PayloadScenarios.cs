using System.Text.Json;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Consumers;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Applications;

internal static class PayloadScenarios
{
    private static readonly JsonPayloadSerializer SnakeCase =
        new(new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower });

    [Scenario]
    public static async Task Payloads_reach_a_handler_that_one_line_subscribes(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.Services.AddSingleton<IPayloadSerializer>(SnakeCase);
            builder.AddRocketMQProducer(Service.Connection);
            builder.AddRocketMQConsumer<Orders, Order>(Service.Connection, group, topic, "paid");
        });
        var producer = service.Services.GetRequiredService<IRocketMQProducer>();
        await producer.SendAsync(topic, new Order(0), scenario.Ct);
        await producer.SendAsync(producer.CreateMessage(topic, new Order(1)) with { Tag = "paid" }, scenario.Ct);
        Assert.Equal("""{"order_number":1}""", Assert.Single(await service.Inbox.DistinctAsync(1)).Text());
    }

    [Scenario]
    public static async Task Payloads_arrive_in_batches_without_the_unreadable_one(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var producer = await scenario.ProducerAsync(static options => options with { Serializer = SnakeCase });
        await producer.SendBatchAsync(
            [.. Enumerable.Range(0, 9).Select(i => i == 4 ? Message(topic, "{") : producer.CreateMessage(topic, new Order(i)))],
            scenario.Ct);
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.Services.AddSingleton<IPayloadSerializer>(SnakeCase);
            builder.AddRocketMQBatchConsumer<Orders, Order>(Service.Connection, group, topic);
        });
        var handled = (await service.Inbox.DistinctAsync(8)).Select(static message => message.Read<Order>(SnakeCase).OrderNumber);
        Assert.Equal([0, 1, 2, 3, 5, 6, 7, 8], handled.Order());
        await scenario.CaughtUpAsync(group, topic);
        var dead = Assert.Single(await DeadLetterScenarios.ReadAsync(scenario, group, 1));
        Assert.StartsWith("the body can't be read as Order", dead.DeadLetterReason);
    }

    [Scenario]
    public static async Task Consumers_without_a_host_read_with_the_serializer_of_their_options(Scenario scenario)
    {
        var topic = await OneOrderAsync(scenario);
        var inbox = await scenario.ConsumeAsync(await scenario.MemberAsync(topic) with { Serializer = SnakeCase });
        Assert.Equal(new Order(7), Assert.Single(await inbox.DistinctAsync(1)).Read<Order>());
        var options = new RocketMQLitePullOptions { Group = await scenario.GroupAsync(), Subscriptions = [topic], Serializer = SnakeCase };
        var reader = scenario.Keep(await RocketMQLitePullConsumer.StartAsync(scenario.Connect(options), scenario.Ct));
        Assert.Equal(new Order(7), (await reader.ReadAllAsync(scenario.Ct).FirstAsync(scenario.Ct)).Read<Order>());
    }

    [Scenario]
    public static Task<string> A_receiver_reads_with_the_serializer_of_its_options(Scenario scenario) =>
        PopScenarios.OrUnsupportedAsync(async () =>
        {
            var (topic, group) = (await OneOrderAsync(scenario), await scenario.GroupAsync());
            var options = new RocketMQReceiverOptions { Group = group, Subscriptions = [topic], Serializer = SnakeCase };
            var receiver = scenario.Keep(await RocketMQReceiver.StartAsync(scenario.Connect(options), scenario.Ct));
            Assert.Equal(new Order(7), Assert.Single(await receiver.ReceiveAsync(1, Scenario.Limit, scenario.Ct)).Read<Order>());
        });

    private static async Task<string> OneOrderAsync(Scenario scenario)
    {
        var (topic, producer) = (await scenario.TopicAsync(), await scenario.ProducerAsync());
        await producer.SendAsync(RocketMQMessage.Of(topic, new Order(7), SnakeCase), scenario.Ct);
        await scenario.StoredAsync(topic, 1);
        return topic;
    }

    private sealed record Order(int OrderNumber);

    private sealed class Orders(Inbox inbox) : IRocketMQMessageHandler<Order>, IRocketMQBatchHandler<Order>
    {
        public ValueTask<ConsumeResult> HandleAsync(Order payload, RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            HandleAsync([payload], [message], cancellationToken);

        public ValueTask<ConsumeResult> HandleAsync(
            IReadOnlyList<Order> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
        {
            foreach (var message in messages) inbox.Add(message);
            return new(ConsumeResult.Success);
        }
    }
}
