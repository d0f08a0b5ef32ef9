using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>The API commits an order and then sends it until the broker confirms. No retry survives a crash between the two.</summary>
public sealed class RetriesInsteadOfOutbox : CommonBug
{
    protected override async Task TestAsync(RocketMQChaosRun run, bool isCured)
    {
        var db = new ShopDatabase();
        await run.StartServiceAsync("worker", instances: 1, connectionString => Shop.CreateHost(connectionString, db));
        var api = await run.StartServiceAsync("api", instances: 2, connectionString =>
        {
            var builder = WebApplication.CreateSlimBuilder([$"--ConnectionStrings:rocketmq={connectionString}"]);
            builder.WebHost.UseUrls("http://127.0.0.1:0");
            builder.Logging.ClearProviders();
            builder.AddRocketMQProducer("rocketmq");
            builder.Services.AddSingleton(db).AddHostedService<SendWithoutOutbox.Relay>();
            var app = builder.Build();
            app.MapPost(
                "/orders", (Order order, IRocketMQProducer producer) => isCured ? CuredAsync(db, order) : WrongAsync(db, producer, order));
            return app;
        });
        for (var id = 0; id < 10; id++) (await api.HttpClient.PostAsJsonAsync("/orders", new Order(id))).EnsureSuccessStatusCode();
        await run.SettleAsync(isIdle: () => db.Outbox.Count == 0);
        run.SameAsWithoutFaults(db.Parcels.Select(parcel => parcel.OrderId).Order());
    }

    private static async Task WrongAsync(ShopDatabase db, IRocketMQProducer producer, Order order)
    {
        if (!await db.RunAsync(() => db.Orders.Add(order.Id), CancellationToken.None)) return;
        while (true)
        {
            try
            {
                await producer.SendAsync("Orders", order);
                return;
            }
            catch (RocketMQException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10));
            }
        }
    }

    private static async Task CuredAsync(ShopDatabase db, Order order) =>
        await db.RunAsync(() =>
        {
            if (db.Orders.Add(order.Id)) db.Outbox.Add(RocketMQMessage.Of("Orders", order));
            return true;
        }, CancellationToken.None);
}
