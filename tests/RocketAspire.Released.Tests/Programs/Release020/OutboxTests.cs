using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.Client;

namespace RocketAspire.Released.Tests.Programs.Release020;

[Trait("Run", "Medium")]
public sealed class OutboxTests : OutboxShop
{
    [Fact]
    public async Task A_counter_commits_its_own_transactions_before_the_one_save()
    {
        var db = await StartAsync();
        foreach (var id in (int[])[1, 2, 3])
        {
            db.Sell(id);
            await using var counter = await db.Database.BeginTransactionAsync(Ct);
            await CountUpAsync(db);
            await counter.CommitAsync(Ct);
        }

        await db.SaveChangesAsync(Ct);
        await AssertSoldAsync(db, 1, 2, 3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_save_follows_the_commit(bool commitsThroughEF)
    {
        var db = await StartAsync();
        await using (var transaction = await db.Database.BeginTransactionAsync(Ct))
        {
            await CountUpAsync(db);
            db.Sell(1);
            await (commitsThroughEF ? transaction.CommitAsync(Ct) : transaction.GetDbTransaction().CommitAsync(Ct));
        }

        await db.SaveChangesAsync(Ct);
        await AssertSoldAsync(db, 1);
    }

    [Theory]
    [InlineData("statement")]
    [InlineData("save")]
    public async Task A_strategy_repeats_a_command_that_has_written_and_published_before_a_timeout(string write)
    {
        var db = await StartAsync(retries: true);
        await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            if (write == "save") db.Receipts.Add(new Receipt(db.Receipts.Local.Count + 1, 0));
            await (write == "save" ? db.SaveChangesAsync(Ct) : CountUpAsync(db));
            if (await db.Sales.FindAsync([1], Ct) is null)
            {
                db.Sell(1);
                throw new TimeoutException();
            }

            await db.SaveChangesAsync(Ct);
            await transaction.CommitAsync(Ct);
        });

        await AssertSoldAsync(db, 1);
    }

    [Fact]
    public async Task A_commit_that_records_a_failure_sends_nothing_of_the_failed_transaction()
    {
        var db = await StartAsync();
        await using (await db.Database.BeginTransactionAsync(Ct))
        {
            await InsertAsync(db, 1);
            db.Publish(new Sold(1));
        }

        await using var record = await db.Database.BeginTransactionAsync(Ct);
        await CountUpAsync(db);
        await record.CommitAsync(Ct);
        await AssertSoldAsync(db);
    }

    [Fact]
    public async Task A_title_is_cut_inside_an_emoji()
    {
        var (db, title) = (await StartAsync(), "lamp\U0001F600"[..5]);
        db.Sales.Add(new Sale(1));
        db.Publish(RocketMQMessage.Of("Sales", new Sold(1)) with { Keys = [title] }, title);
        await db.SaveChangesAsync(Ct);

        await AssertSoldAsync(db, 1);
        Assert.Equal(["lamp\uFFFD"], (await RocketMQ.GetMessagesAsync("Sales", Ct))[0].Keys);
    }
}
