using DotNetCore.CAP;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

/// <summary>The faults of RocketAspire.Testing reach a service with CAP.</summary>
public sealed class ChaosTests
{
    [Fact]
    public async Task A_subscriber_gets_each_event_and_some_of_them_twice()
    {
        var options = new RocketMQChaosOptions { Seeds = 3, Faults = RocketMQFaults.Redelivery | RocketMQFaults.Reordering };
        var most = 0;

        var report = await RocketMQChaos.RunAsync(options, async run =>
        {
            var orders = new CreatedOrders();
            await run.StartServiceAsync(instances: 1, connectionString =>
            {
                var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "shop" });
                builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:rocketmq", connectionString)]);
                builder.Services.AddSingleton(_ => orders);
                builder.Services.AddCap(static cap =>
                {
                    cap.JsonSerializerOptions.PropertyNameCaseInsensitive = true;
                    cap.UseRocketMQ("rocketmq").RegisterExtension(new MemoryStorage());
                });
                return builder.Build();
            });
            for (var id = 0; id < 5; id++) await run.SendAsync(RocketMQMessage.Of("order_created", new Order(id, "lamp")));
            // CAP acknowledges an event when it has stored it, and calls the subscriber later.
            await run.SettleAsync(isIdle: () => orders.Seen.DistinctBy(static one => one.Order).Count() == 5);
            run.SameAsWithoutFaults(orders.Seen.Select(static one => one.Order!.Number).Distinct().Order());
            most = Math.Max(most, orders.Seen.Count);
        });

        Assert.Equal([RocketMQFaults.Redelivery, RocketMQFaults.Reordering], report.Fired.Keys);
        Assert.True(most > 5, "no event came twice");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task An_event_that_is_lost_without_an_acknowledgement_is_sent_again(bool throws) => RocketMQChaos.RunAsync(
        new() { Seeds = 1, Faults = RocketMQFaults.UnacknowledgedSend }, async run =>
        {
            var orders = new CreatedOrders();
            var shop = await run.StartServiceAsync(instances: 1, connectionString =>
            {
                var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "shop" });
                builder.Configuration["ConnectionStrings:rocketmq"] = connectionString;
                builder.Configuration["Aspire:RocketMQ:Client:ThrowIfUnacknowledged"] = $"{throws}";
                builder.Services.AddSingleton(_ => orders);
                builder.Services.AddCap(static cap => cap.UseRocketMQ("rocketmq").RegisterExtension(new MemoryStorage()));
                return builder.Build();
            });
            await shop.CallAsync(static async (services, token) =>
            {
                // CAP starts in the background, and only stores an event that is published before that.
                await ((BackgroundService)services.GetRequiredService<IBootstrapper>()).ExecuteTask!.WaitAsync(token);
                var publisher = services.GetRequiredService<ICapPublisher>();
                await publisher.PublishAsync("order_created", new Order(1, "lamp"), cancellationToken: token);
            });
            await run.SettleAsync(isIdle: () => orders.Seen.Count > 0);
            Assert.Equal(1, Assert.Single(orders.Seen).Order!.Number);
        });
}
