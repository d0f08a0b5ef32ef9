namespace RocketAspire.Samples.CommonBugs;

/// <summary>The handler takes the last message for the newest. One thread and a sharding key hide that until a message is late.</summary>
public sealed class OrderAssumed : CommonBug
{
    protected override async Task TestAsync(RocketMQChaosRun run, bool isCured)
    {
        var db = new ShopDatabase();
        await run.StartServiceAsync(
            instances: 2, connectionString => isCured ? HostOf<Cured>(connectionString, db) : HostOf<Wrong>(connectionString, db));
        foreach (var article in (string[])["tea", "milk", "rice", "salt"])
        {
            for (var version = 1; version <= 4; version++)
            {
                await run.SendAsync(
                    RocketMQMessage.Of("Prices", new Price(article, version, 100 + version)) with { ShardingKey = article });
            }
        }

        await run.SettleAsync();
        run.SameAsWithoutFaults(db.Prices);
    }

    private static IHost HostOf<THandler>(string connectionString, ShopDatabase db)
        where THandler : class, IRocketMQMessageHandler<Price>
    {
        var builder = Shop.Empty(connectionString, db);
        builder.AddRocketMQConsumer<THandler, Price>(
            "rocketmq", static consumer => consumer.Group = "catalog",
            static (_, options) => options with { Subscriptions = ["Prices"], Concurrency = 1 });
        return builder.Build();
    }

    internal sealed class Wrong(ShopDatabase db) : IRocketMQMessageHandler<Price>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Price price, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() => db.Prices[price.Article] = price, cancellationToken);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(ShopDatabase db) : IRocketMQMessageHandler<Price>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Price price, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() =>
            {
                if (price.Version > (db.Prices.GetValueOrDefault(price.Article)?.Version ?? 0)) db.Prices[price.Article] = price;
                return true;
            }, cancellationToken);
            return ConsumeResult.Success;
        }
    }
}
