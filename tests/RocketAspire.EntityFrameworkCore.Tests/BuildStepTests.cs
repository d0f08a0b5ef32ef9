using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>The build step that writes an OpenAPI document starts the application's host.</summary>
[TestClass(DisableParallelization = true)]
public sealed class BuildStepTests
{
    [Fact]
    public async Task A_host_starts_without_connection_strings_and_its_services_can_inject_each_client()
    {
        using var build = new OpenApiBuild();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(new Script()).AddDbContext<ShopDb>(static options => options.UseNpgsql());
        builder.AddRocketMQOutbox<ShopDb>("orders");
        builder.AddRocketMQProducer(
            "orders", null, static (_, options) => options with { MaxRetries = 0, TransactionChecker = static (_, _) => default });
        builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("parcels", static consumer => consumer.UseInbox<ShopDb>());
        builder.AddRocketMQReceiver("invoices");
        builder.AddRocketMQAdmin("orders");
        using var host = builder.Build();
        await host.StartAsync(Ct);

        Assert.DoesNotContain(
            host.Services.GetServices<IHostedService>(),
            static service => service.GetType().FullName!.StartsWith("RocketAspire.", StringComparison.Ordinal));
        Assert.NotNull(host.Services.GetService<RocketMQAdmin>());
        Assert.Empty(await host.Services.GetRequiredService<IRocketMQReceiver>().ReceiveAsync(1, TimeSpan.Zero, Ct));
        var producer = host.Services.GetRequiredService<IRocketMQProducer>();
        var error = await Assert.ThrowsAnyAsync<RocketMQException>(async () => await producer.SendAsync(RocketMQMessage.Of("A", 1), Ct));
        Assert.Contains("no-connection-string", error.Message);
        await host.StopAsync(Ct);
    }

    [Fact]
    public async Task A_receiver_leaves_its_messages_to_the_running_service()
    {
        await using var site = new Site(await Site.StartServerAsync(), static options => options.UseNpgsql());
        await site.RocketMQ.CreateTopicAsync("Orders", cancellationToken: Ct);
        await site.RocketMQ.SendAsync(RocketMQMessage.Of("Orders", 1), Ct);

        using (new OpenApiBuild()) Assert.Empty(await ReceiveAsync(TimeSpan.FromMilliseconds(200)));
        Assert.Single(await ReceiveAsync(Eventually.Limit));

        async Task<IReadOnlyList<RocketMQReceivedMessage>> ReceiveAsync(TimeSpan wait)
        {
            var host = await site.StartBareAsync(static builder => builder.AddRocketMQReceiver("rocketmq", static receiver =>
            {
                (receiver.Group, receiver.ConsumeFromWhere) = ("invoices", ConsumeFromWhere.FirstOffset);
                receiver.Subscriptions.Add(new() { Topic = "Orders" });
            }));
            return await host.Services.GetRequiredService<IRocketMQReceiver>().ReceiveAsync(1, wait, Ct);
        }
    }
}
