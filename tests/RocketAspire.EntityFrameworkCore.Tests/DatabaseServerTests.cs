using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>Adds the rules for databases in which several transactions write at the same time.</summary>
public abstract class DatabaseServerTests : DatabaseTests
{
    [Fact]
    public async Task A_transaction_that_commits_late_holds_nothing_back_and_precedes_what_is_published_after_it()
    {
        await using var site = await StartAsync();
        var shop = await site.StartAsync();
        var isSaved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var mayCommit = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var late = shop.RequestAsync<ShopDb>(db => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            db.Publish(new OrderPlaced(101), "ann");
            await db.SaveChangesAsync(Ct);
            isSaved.SetResult();
            await mayCommit.Task.WaitAsync(Eventually.LongestHold, Ct);
            await transaction.CommitAsync(Ct);
        }));
        await isSaved.Task.WaitAsync(Eventually.Limit, Ct);
        try
        {
            await shop.PublishAsync("ann", Enumerable.Range(0, 100));
            await shop.WaitForAsync(0);
            var refused = RocketMQMessage.Of("Refused", 1) with { DeliverAfter = TimeSpan.FromDays(400) };
            await shop.SaveAsync(db => _ = Enumerable.Range(0, 100).Select(_ => db.Publish(refused, "bob")).ToList());
            await shop.WaitForAsync(100, failed: 1);
            await shop.PublishAsync("ann", 100);
            await shop.WaitForAsync(100, failed: 1);
        }
        finally
        {
            mayCommit.SetResult();
        }

        await late;
        await shop.PublishAsync("ann", 102);
        await shop.WaitForAsync(100, failed: 1);
        Assert.Equal(Enumerable.Range(0, 103), await site.IdsAsync());
    }
}
