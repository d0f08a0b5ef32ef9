using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.OutboxBench.Services;

/// <summary>Commits the order and then its parcel, without a message.</summary>
internal sealed class BareService(InstanceSettings settings, OpenOrders open) : IShopService
{
    public void AddTo(HostApplicationBuilder builder) => settings.AddContext<ShopDb>(builder.Services);

    public async Task PlaceAsync(IServiceProvider scope, Order order, OrderPlaced placed)
    {
        var writer = scope.GetRequiredService<ShopDb>();
        writer.Add(order);
        await writer.SaveChangesAsync();

        await using var handlerScope = scope.CreateAsyncScope();
        var handler = handlerScope.ServiceProvider.GetRequiredService<ShopDb>();
        open.Pack(handler, placed);
        await handler.SaveChangesAsync();
    }
}
