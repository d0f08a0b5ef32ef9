using DotNetCore.CAP;
using Npgsql;

namespace RocketAspire.Samples;

/// <summary>Packs a parcel for each order. An event can arrive twice, so a duplicate only increments a counter.</summary>
internal sealed class ParcelDesk(NpgsqlDataSource shop) : ICapSubscribe
{
    [CapSubscribe("order.created", Group = "parcels", GroupConcurrent = 10)]
    public async Task PackAsync(Order order) => await shop.PackParcelAsync(order);
}
