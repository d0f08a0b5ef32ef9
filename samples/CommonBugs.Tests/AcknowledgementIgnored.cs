namespace RocketAspire.Samples.CommonBugs;

/// <summary>The API turns off the exception of an unacknowledged send, and accepts each order whose send returns.</summary>
public sealed class AcknowledgementIgnored : CommonBug
{
    protected override async Task TestAsync(RocketMQChaosRun run, bool isCured)
    {
        var db = new ShopDatabase();
        await run.StartServiceAsync("worker", instances: 1, connectionString => Shop.CreateHost(connectionString, db));
        var api = await run.StartServiceAsync("api", instances: 2, connectionString =>
        {
            var builder = Shop.Empty(connectionString, db);
            builder.AddRocketMQProducer("rocketmq", configureOptions: (_, options) => options with { ThrowIfUnacknowledged = isCured });
            return builder.Build();
        });
        foreach (var order in Enumerable.Range(0, 10).Select(id => new Order(id)))
        {
            // The run repeats a call that throws, as the client of an API repeats a request that fails.
            await api.CallAsync(async (services, cancellationToken) =>
                await services.GetRequiredService<IRocketMQProducer>().SendAsync("Orders", order, cancellationToken));
        }

        await run.SettleAsync();
        run.SameAsWithoutFaults(db.Parcels.Select(parcel => parcel.OrderId).Order());
    }
}
