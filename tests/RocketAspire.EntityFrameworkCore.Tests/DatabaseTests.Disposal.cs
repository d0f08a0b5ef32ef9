using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tests.Laws;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part checks that the disposal of an uncommitted transaction counts as its rollback.</summary>
public abstract partial class DatabaseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_save_after_a_disposed_transaction_stores_none_of_its_messages(bool loadsFirst)
    {
        var shop = await StartWithEventsAsync(Site);
        await shop.SaveAsync(static db => db.Add(new Parcel(0, 0)));
        await shop.RetryAsync(async db =>
        {
            var parcel = loadsFirst ? await db.Parcels.SingleAsync(Ct) : null;
            await using (await db.Database.BeginTransactionAsync(Ct))
            {
                await db.InsertOrderAsync(1);
                db.Publish(new OrderPlaced(1));
            }

            parcel ??= await db.Parcels.SingleAsync(Ct);
            db.Entry(parcel).Property(static one => one.OrderId).CurrentValue = -1;
            await db.SaveChangesAsync(Ct);
        });

        await Site.AssertPlacedAsync();
        Assert.Equal([-1], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task A_retry_that_decides_otherwise_stores_only_its_own_message()
    {
        var (shop, attempts) = (await StartWithEventsAsync(Site), 0);
        await shop.RetryAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            attempts++;
            await DapperSnippets.PackAsync(db, attempts);
            db.Publish(new OrderPlaced(attempts));
            if (attempts == 1) throw new TimeoutException();
            await db.SaveChangesAsync(Ct);
            await transaction.CommitAsync(Ct);
        });

        await Site.AssertPlacedAsync(2);
    }

    [Fact]
    public async Task A_retry_that_would_skip_an_undone_save_does_not_succeed()
    {
        var (shop, attempts) = (await StartWithEventsAsync(Site), 0);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RetryAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            attempts++;
            db.Add(new Parcel(Id: attempts, OrderId: 0));
            if (attempts == 1) db.Add(new Order(1));
            if (attempts == 1) DomainEvents.Raise(db, () => db.Publish(new OrderPlaced(1)));
            await db.SaveChangesAsync(Ct);
            if (attempts == 1) throw new TimeoutException();
            await transaction.CommitAsync(Ct);
        }));

        Assert.Contains("ChangeTracker.Clear()", refusal.Message);
        await Site.AssertPlacedAsync();
    }

    [Fact]
    public async Task A_commit_of_the_raw_transaction_does_not_lose_its_message_in_silence()
    {
        var shop = await StartWithEventsAsync(Site);
        var error = await Record.ExceptionAsync(() => shop.RetryAsync(async db =>
        {
            await using (var transaction = await db.Database.BeginTransactionAsync(Ct))
            {
                await DapperSnippets.PackAsync(db, 1);
                db.Publish(new OrderPlaced(1));
                await transaction.GetDbTransaction().CommitAsync(Ct);
            }
        }));

        Assert.Contains("a commit there has lost it", error?.Message);
    }
}
