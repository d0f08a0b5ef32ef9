using System.Net.Http.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using My_Shop.App.Api;
using My_Shop.App.Contracts;
using My_Shop.App.Worker;
using RocketAspire.Testing;

namespace My_Shop.App.Tests;

/// <summary>Runs both services in this process. Each seed injects different duplicates, reorderings, lost responses and crashes.</summary>
public sealed class ChaosTests
{
    private static readonly RocketMQChaosOptions Options = new() { Seeds = 20, Server = new() { BehaveLike = "5.5" } };

    [Fact]
    public Task Each_order_gets_one_parcel() => RocketMQChaos.RunAsync(Options, async run =>
    {
        var api = await run.StartServiceAsync<OrdersDb>("api", instances: 2, Connect(run, "orders", "tracking"));
        var worker = await run.StartServiceAsync<ShippingDb>("worker", instances: 2, Connect(run, "shipments", "shipping"));

        for (var id = 1; id <= 5; id++)
            (await api.HttpClient.PostAsJsonAsync("/orders", new OrderPlaced(id, "lamp"))).EnsureSuccessStatusCode();
        (await api.HttpClient.DeleteAsync("/orders/2")).EnsureSuccessStatusCode();
        await run.SettleAsync();

        var parcels = await worker.QueryAsync((services, token) => services.GetRequiredService<ShippingDb>().Parcels.ToListAsync(token));
        Assert.Equal([1, 2, 3, 4, 5], parcels.Select(parcel => parcel.OrderId).Order());
        var orders = await api.QueryAsync((services, token) => services.GetRequiredService<OrdersDb>().Orders.ToListAsync(token));
        Assert.Equal(["shipped", "recalled", "shipped", "shipped", "shipped"], orders.OrderBy(one => one.Id).Select(one => one.State));
    });

    /// <summary>Provides the settings that the AppHost would. The database is in the server's folder, which the run deletes.</summary>
    private static Action<RocketMQChaosServiceOptions> Connect(RocketMQChaosRun run, string topic, string group) => service =>
    {
        service.Settings[$"ConnectionStrings:{topic}"] = run.Server.ConnectionString;
        service.Settings[$"ConnectionStrings:{group}"] = $"NameServers={run.Server.ConnectionString};Group={group}";
        service.Settings["ConnectionStrings:database"] = $"Data Source={Path.Combine(run.Server.Folder, group)}.db;Pooling=false";
    };
}
