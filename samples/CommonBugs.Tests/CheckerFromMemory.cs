using System.Collections.Concurrent;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>The broker asks any instance about an open transaction, but only the one that began it remembers it.</summary>
public sealed class CheckerFromMemory : CommonBug
{
    [Fact]
    public Task A_transaction_that_is_open_when_its_broker_crashes_is_still_decided() =>
        RocketMQChaos.RunAsync(new() { Replay = ["LostEnd of Orders #3", "Failover of Orders #8"] }, run => TestAsync(run, isCured: true));

    protected override async Task TestAsync(RocketMQChaosRun run, bool isCured)
    {
        var db = new ShopDatabase();
        await run.StartServiceAsync(instances: 1, connectionString => Shop.CreateHost(connectionString, db));
        var api = await run.StartServiceAsync(instances: 2, connectionString =>
        {
            var builder = Shop.Empty(connectionString, db);
            var orders = new Orders(db);
            builder.Services.AddSingleton(orders);
            builder.AddRocketMQProducer("rocketmq", static producer => producer.Group = "shop", (_, options) => options with
            {
                TransactionChecker = isCured ? orders.AskDatabaseAsync : orders.AskMemoryAsync,
                TransactionTopics = ["Orders"],
            });
            return builder.Build();
        });
        foreach (var order in Enumerable.Range(0, 10).Select(id => new Order(id)))
        {
            await api.CallAsync((services, cancellationToken) => services.GetRequiredService<Orders>()
                .PlaceAsync(services.GetRequiredService<IRocketMQProducer>(), order, cancellationToken));
        }

        await run.SettleAsync();
        run.SameAsWithoutFaults(db.Parcels.Select(parcel => parcel.OrderId).Order());
    }

    private sealed class Orders(ShopDatabase db)
    {
        private readonly ConcurrentDictionary<int, bool> _placed = new();

        public async Task PlaceAsync(IRocketMQProducer producer, Order order, CancellationToken cancellationToken)
        {
            await producer.SendInTransactionAsync(RocketMQMessage.Of("Orders", order), async (_, token) =>
            {
                _placed[order.Id] = await DecideAsync(order, commits: true, token);
                return _placed[order.Id] ? TransactionState.Commit : TransactionState.Rollback;
            }, cancellationToken);
        }

        public ValueTask<TransactionState> AskMemoryAsync(RocketMQReceivedMessage message, CancellationToken _) =>
            new(_placed.GetValueOrDefault(message.Read<Order>().Id) ? TransactionState.Commit : TransactionState.Rollback);

        public async ValueTask<TransactionState> AskDatabaseAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            await DecideAsync(message.Read<Order>(), commits: false, cancellationToken)
                ? TransactionState.Commit
                : TransactionState.Rollback;

        /// <summary>The first decision counts, so a transaction that is late can't commit after a rollback.</summary>
        private Task<bool> DecideAsync(Order order, bool commits, CancellationToken cancellationToken) =>
            db.RunAsync(() => db.Transactions.TryAdd(order.Id, commits) ? commits : db.Transactions[order.Id], cancellationToken);
    }
}
