using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Consumers.PopScenarios;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Applications;

/// <summary>Services that pop. Where the cluster offers no pop, their host doesn't start.</summary>
internal static class PopServiceScenarios
{
    [Scenario]
    public static Task<string> A_service_has_a_handler_that_pops_and_a_receiver(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var (topic, handled, received) = (await scenario.TopicAsync(), await scenario.GroupAsync(), await scenario.GroupAsync());
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.AddRocketMQProducer(Service.Connection);
            builder.AddRocketMQConsumer<Collector>(Service.Connection, settings =>
            {
                Service.Subscribe(settings, handled, topic);
                (settings.Pop, settings.InvisibleTime, settings.ReadPopRetries) = (true, TimeSpan.FromSeconds(20), false);
            });
            builder.AddRocketMQReceiver(Service.Connection, settings =>
            {
                settings.Subscriptions.Add(new() { Topic = topic });
                (settings.Group, settings.Orderly, settings.ConsumeFromWhere) = (received, true, ConsumeFromWhere.FirstOffset);
                (settings.InvisibleTime, settings.MaxReconsumeTimes, settings.LiteParent) = (TimeSpan.FromMinutes(5), 3, null);
            });
        });
        await service.SendAsync(1, i => Message(topic, i));
        Assert.NotNull(Assert.Single(await service.Inbox.NumbersAsync(0, 1)).InvisibleUntil);
        var receiver = service.Services.GetRequiredService<IRocketMQReceiver>();
        var message = Assert.Single(await receiver.ReceiveAsync(5, Scenario.Limit, scenario.Ct));
        Assert.True(message.InvisibleUntil > DateTimeOffset.UtcNow.AddMinutes(2));
        await receiver.CompleteAsync(message, scenario.Ct);
        Assert.Equal(HealthStatus.Healthy, (await service.HealthAsync()).Status);
    });
}
