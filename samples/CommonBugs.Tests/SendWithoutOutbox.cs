using System.Data.Common;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>The send fails after the commit. The retry finds the parcel, and never sends the notice.</summary>
public sealed class SendWithoutOutbox : CommonBug
{
    protected override async Task TestAsync(RocketMQChaosRun run, bool isCured)
    {
        var db = new ShopDatabase();
        await run.StartServiceAsync(instances: 2, connectionString =>
        {
            var builder = isCured ? Shop.With<Cured>(connectionString, db) : Shop.With<Wrong>(connectionString, db);
            builder.AddRocketMQProducer("rocketmq", static producer => producer.Group = "parcels");
            builder.Services.AddHostedService<Relay>();
            return builder.Build();
        });
        for (var id = 0; id < 20; id++) await run.SendAsync(RocketMQMessage.Of("Orders", new Order(id)));
        await run.SettleAsync(isIdle: () => db.Outbox.Count == 0);
        // Notices come at least once too.
        var notices = await run.Server.GetMessagesAsync("Notices", TestContext.Current.CancellationToken);
        run.SameAsWithoutFaults(notices.Select(notice => notice.Read<Parcel>().OrderId).Distinct().Order());
    }

    internal sealed class Wrong(ShopDatabase db, IRocketMQProducer producer) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            if (await db.RunAsync(() => db.AddParcelOnce(order.Id), cancellationToken))
                await producer.SendAsync(RocketMQMessage.Of("Notices", new Parcel(order.Id)), cancellationToken);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(ShopDatabase db) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await db.RunAsync(() =>
            {
                if (db.AddParcelOnce(order.Id)) db.Outbox.Add(RocketMQMessage.Of("Notices", new Parcel(order.Id)));
                return true;
            }, cancellationToken);
            return ConsumeResult.Success;
        }
    }

    /// <summary>Sends what the outbox holds, and removes a message only after the broker has acknowledged it.</summary>
    internal sealed class Relay(ShopDatabase db, IRocketMQProducer producer) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            while (true)
            {
                try
                {
                    var messages = await db.RunAsync(() => db.Outbox.ToList(), stoppingToken);
                    await Task.WhenAll(messages.Select(message => SendAsync(message, stoppingToken)));
                }
                catch (DbException e) when (e.IsTransient)
                {
                    // An exception would stop the host. The next round sends what is left.
                }
            }
        }

        private async Task SendAsync(RocketMQMessage message, CancellationToken cancellationToken)
        {
            try
            {
                await producer.SendAsync(message, cancellationToken);
                await db.RunAsync(() => db.Outbox.Remove(message), cancellationToken);
            }
            catch (RocketMQException)
            {
                // The message stays in the outbox for the next round.
            }
        }
    }
}
