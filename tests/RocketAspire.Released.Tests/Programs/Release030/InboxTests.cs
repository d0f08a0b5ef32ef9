using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Released.Tests.Programs.Release020;

namespace RocketAspire.Released.Tests.Programs.Release030;

[Trait("Run", "Medium")]
public sealed class InboxTests : OutboxShop
{
    [Fact]
    public async Task The_inbox_stores_an_event_that_follows_its_save()
    {
        var db = await StartAsync(builder =>
            builder.AddRocketMQConsumer<Gifts, Sold>("rocketmq", "gifts", consumer => consumer.UseInbox<SalesDb>()));
        db.Sell(1);
        await db.SaveChangesAsync(Ct);

        await RocketMQ.WaitForMessagesAsync("Sales", 2, cancellationToken: Ct);
        await AssertSoldAsync(db, 1, 2);
    }

    private sealed class Gifts(SalesDb db) : IRocketMQMessageHandler<Sold>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Sold sold, RocketMQReceivedMessage message, CancellationToken token)
        {
            if (await db.Sales.CountAsync(token) > 1) return ConsumeResult.Success;
            db.Sales.Add(new Sale(sold.Id + 1));
            db.Events.Enqueue(new Sold(sold.Id + 1));
            return ConsumeResult.Success;
        }
    }
}
