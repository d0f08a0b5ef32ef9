namespace RocketAspire.Samples.CommonBugs;

/// <summary>The example of the manual.</summary>
public sealed class ShippingTests
{
    [Fact]
    public Task Each_order_ships_once() => RocketMQChaos.RunAsync(seeds: 50, async run =>
    {
        var db = new ShopDatabase();
        await run.StartServiceAsync(instances: 2, connectionString => Shop.CreateHost(connectionString, db));
        for (var id = 0; id < 50; id++) await run.SendAsync(RocketMQMessage.Of("Orders", new Order(id)));
        await run.SettleAsync();
        run.SameAsWithoutFaults(db.Parcels.Select(parcel => parcel.OrderId).Order());
    });
}
