using Microsoft.Extensions.Hosting;

namespace RocketAspire.OutboxBench.Services;

/// <summary>The same service with each library: a transaction stores an order and its event, and a handler stores a parcel.</summary>
internal interface IShopService
{
    void AddTo(HostApplicationBuilder builder);

    Task StartAsync(IHost host) => host.StartAsync();

    Task PlaceAsync(IServiceProvider scope, Order order, OrderPlaced placed);
}
