using System.Collections.Concurrent;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>An instance remembers its orders in memory. The other instance, and its own successor, know nothing of them.</summary>
public sealed class StateInOneInstance : CommonBug
{
    protected override Task TestAsync(RocketMQChaosRun run, bool isCured) => ShipAsync(run, (connectionString, db) =>
    {
        var builder = isCured ? Shop.With<Cured>(connectionString, db) : Shop.With<Wrong>(connectionString, db);
        builder.Services.AddSingleton<ConcurrentDictionary<int, bool>>();
        return builder;
    });

    internal sealed class Wrong(ShopDatabase db, ConcurrentDictionary<int, bool> seen) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            if (seen.TryAdd(order.Id, true)) await db.RunAsync(() => db.AddParcel(order.Id), cancellationToken);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(ShopDatabase db, ConcurrentDictionary<int, bool> seen) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            // Memory only saves a call. The database decides.
            if (!seen.ContainsKey(order.Id)) await db.RunAsync(() => db.AddParcelOnce(order.Id), cancellationToken);
            seen[order.Id] = true;
            return ConsumeResult.Success;
        }
    }
}
