using Microsoft.EntityFrameworkCore;
using RocketAspire.Released.Tests.Programs.Release020;

namespace RocketAspire.Released.Tests.Programs.Release030;

[Trait("Run", "Medium")]
public sealed class OutboxTests : OutboxShop
{
    [Theory]
    [InlineData("statement")]
    [InlineData("event after the save")]
    public async Task A_job_leaves_its_messages_to_the_commits_and_rolls_one_item_back(string style)
    {
        var db = await StartAsync();
        foreach (var id in (int[])[1, 2, 3])
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            await SellAsync(db, id, style);
            await (id == 2 ? transaction.RollbackAsync(Ct) : transaction.CommitAsync(Ct));
        }

        await AssertSoldAsync(db, 1, 3);
    }

    [Fact]
    public async Task A_message_survives_the_rollback_to_a_later_savepoint()
    {
        var db = await StartAsync();
        await using var transaction = await db.Database.BeginTransactionAsync(Ct);
        await SellAsync(db, 1, "statement");
        await transaction.CreateSavepointAsync("extra", Ct);
        db.Sell(2);
        await db.SaveChangesAsync(Ct);
        await transaction.RollbackToSavepointAsync("extra", Ct);
        await transaction.CommitAsync(Ct);

        await AssertSoldAsync(db, 1);
    }

    [Fact]
    public async Task A_unit_test_makes_its_context_with_new_and_lists_the_messages()
    {
        await using var db = new SalesDb(new DbContextOptionsBuilder<SalesDb>().UseSqlite("Data Source=:memory:").Options);
        await db.Database.OpenConnectionAsync(Ct);
        await db.Database.EnsureCreatedAsync(Ct);
        await using var transaction = await db.Database.BeginTransactionAsync(Ct);
        await SellAsync(db, 1, "statement");
        await transaction.CommitAsync(Ct);

        Assert.Equal(new Sold(1), Assert.Single(await db.GetOutboxMessagesAsync(Ct)).Read<Sold>());
    }

    private static async Task SellAsync(SalesDb db, int id, string style)
    {
        if (style == "statement")
        {
            await InsertAsync(db, id);
            db.Publish(new Sold(id));
            return;
        }

        db.Sales.Add(new Sale(id));
        db.Events.Enqueue(new Sold(id));
        await db.SaveChangesAsync(Ct);
    }
}
