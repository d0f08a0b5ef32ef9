using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Tests.Laws;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part checks what the outbox refuses, repairs or reports when work is repeated or a call is missing.</summary>
public abstract partial class DatabaseTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_event_of_an_undone_save_is_refused_in_each_order_of_registration(bool isOutboxFirst)
    {
        var (shop, attempts) = (await StartWithEventsAsync(Site, isOutboxFirst), 0);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RequestAsync<ShopDb>(db =>
        {
            db.Add(new Order(1));
            DomainEvents.Raise(db, () => db.Add(new Parcel(0, 1)));
            DomainEvents.Raise(db, () => db.Publish(new OrderPlaced(1)));
            return db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync(Ct);
                await db.SaveChangesAsync(Ct);
                attempts++;
                if (attempts == 1) throw new TimeoutException();
                await transaction.CommitAsync(Ct);
            });
        }));

        Assert.Contains("ChangeTracker.Clear()", refusal.Message);
        Assert.Equal(0, (await shop.Outbox().GetStatusAsync(Ct)).Pending);
    }

    [Fact]
    public async Task The_commits_of_a_job_store_their_own_messages_and_not_that_of_a_disposed_transaction()
    {
        var shop = await Site.StartAsync();
        await shop.RetryAsync(static async db =>
        {
            foreach (var id in (int[])[1, 2, 3, 4])
            {
                await using var transaction = await db.Database.BeginTransactionAsync(Ct);
                await db.InsertOrderAsync(id);
                db.Publish(new OrderPlaced(id), "job");
                if (id != 2) await transaction.CommitAsync(Ct);
            }
        });

        await shop.WaitForAsync(0);
        Assert.Equal([1, 3, 4], await Site.IdsAsync());
    }

    private protected static Task<IHost> StartWithEventsAsync(Site site, bool isOutboxFirst = false) => site.StartBareAsync(builder =>
    {
        if (!isOutboxFirst) WithEvents(builder);
        builder.AddRocketMQOutbox<ShopDb>("rocketmq", static outbox => outbox.DisableRelay = true);
        if (isOutboxFirst) WithEvents(builder);
    });
}
