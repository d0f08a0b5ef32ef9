using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Consumers;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests.Applications;

/// <summary>The steps of docs/message-types.md: deploy the handler to all instances, and then send the new type.</summary>
internal static class DeploymentScenarios
{
    [Scenario]
    public static Task A_running_group_gains_message_types(Scenario scenario) => DeployAsync(scenario, pops: false);

    [Scenario]
    public static Task<string> A_running_group_that_pops_gains_message_types(Scenario scenario) =>
        PopScenarios.OrUnsupportedAsync(() => DeployAsync(scenario, pops: true));

    private static async Task DeployAsync(Scenario scenario, bool pops)
    {
        var (orders, refunds) = (await scenario.TopicAsync(queues: 4), await scenario.TopicAsync(queues: 4));
        var (group, producer) = (await scenario.GroupAsync(), await scenario.ProducerAsync());
        var (sent, handled) = (new List<object>(), new ConcurrentQueue<object>());
        foreach (var old in (Service[])[await StartAsync(isNew: false), await StartAsync(isNew: false)])
        {
            await Task.WhenAll(SendAsync(orders, "paid", static i => new Paid(i)), StartAsync(isNew: true));
            // A topic that the group didn't read keeps its messages, so its senders needn't wait for the deployment's end.
            await SendAsync(refunds, null, static i => new Refunded(i));
            await Task.WhenAll(SendAsync(orders, "paid", static i => new Paid(i)), old.DisposeAsync().AsTask());
        }

        await SendAsync(orders, "cancelled", static i => new Cancelled(i));
        await scenario.UntilAsync("all messages", () => !sent.Except(handled).Any());
        Assert.Empty(handled.Except(sent));

        async Task SendAsync(string topic, string? tag, Func<int, object> create)
        {
            for (var i = 0; i < 8; i++)
            {
                sent.Add(create(sent.Count));
                await producer.SendAsync(producer.CreateMessage(topic, sent[^1]) with { Tag = tag }, scenario.Ct);
            }
        }

        async Task<Service> StartAsync(bool isNew)
        {
            var service = await Service.StartAsync(scenario, builder =>
            {
                builder.Services.AddSingleton(handled);
                builder.AddRocketMQConsumer<Handler<Paid>, Paid>(Service.Connection, group, orders, "paid", member => member.Pop = pops);
                if (!isNew) return;
                builder.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>(Service.Connection, group, orders, "cancelled");
                builder.AddRocketMQConsumer<Handler<Refunded>, Refunded>(Service.Connection, group, refunds);
            });
            await scenario.UntilAsync("a ready instance", async () => (await service.HealthAsync()).Status == HealthStatus.Healthy);
            return service;
        }
    }

    private sealed record Paid(int Number);

    private sealed record Cancelled(int Number);

    private sealed record Refunded(int Number);

    /// <summary>Fails for some first deliveries, whose retries can reach an instance of the other version.</summary>
    private sealed class Handler<T>(ConcurrentQueue<object> handled) : IRocketMQMessageHandler<T>
        where T : notnull
    {
        public ValueTask<ConsumeResult> HandleAsync(T payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            if (message.ReconsumeTimes == 0 && message.QueueOffset % 2 == 0) return new(ConsumeResult.RetryAtLevel(1));
            handled.Enqueue(payload);
            return new(ConsumeResult.Success);
        }
    }
}
