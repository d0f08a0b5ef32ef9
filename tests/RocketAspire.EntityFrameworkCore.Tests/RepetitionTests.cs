using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>What a context remembers of failed work. None of it depends on the database.</summary>
public sealed class RepetitionTests : SqliteSite
{
    private IHost _shop = null!;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        _shop = await Site.StartAsync(outbox: static outbox => outbox.DisableRelay = true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_message_that_follows_a_save_is_reported_when_the_change_tracker_drops_it(bool isAccepted)
    {
        await _shop.RequestAsync<ShopDb>(async db =>
        {
            db.Add(new Order(1));
            await db.SaveChangesAsync(isAccepted, Ct);
            db.Publish(new OrderPlaced(1));
            if (isAccepted) db.ChangeTracker.Clear();
            else db.ChangeTracker.AcceptAllChanges();
        });

        Assert.True(Site.Logs.Contains("has given up 1 published messages"));
    }

    [Theory]
    [InlineData("statement after the message")]
    [InlineData("deletion before the message")]
    public async Task A_message_survives_a_rollback_to_a_later_savepoint(string write)
    {
        await _shop.SaveAsync(static db => db.Add(new Order(9)));
        await _shop.RequestAsync<ShopDb>(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            if (write == "deletion before the message") db.Remove(new Order(9));
            await db.SaveChangesAsync(Ct);
            db.Publish(new OrderPlaced(1));
            if (write == "statement after the message") await db.InsertOrderAsync(1);
            await transaction.CreateSavepointAsync("later", Ct);
            db.Add(new Order(2));
            await db.SaveChangesAsync(Ct);
            await transaction.RollbackToSavepointAsync("later", Ct);
            await transaction.CommitAsync(Ct);
            Assert.Single(await db.GetOutboxMessagesAsync(Ct));
        });
    }

    [Fact]
    public async Task A_repeated_message_may_get_the_row_id_that_it_had_in_a_failed_save()
    {
        await _shop.RequestAsync<ShopDb>(static async db =>
        {
            // The table of this entity sorts after that of the outbox, so its statement fails after the insert of the message.
            db.Remove(new OutboxLeaseRow { Connection = "missing" });
            db.Publish(new OrderPlaced(1));
            await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync(Ct));
            await db.Database.ExecuteSqlAsync($"INSERT INTO RocketMQOutboxLease VALUES ('missing', NULL, 0)", Ct);
            db.Publish(new OrderPlaced(1));
            await db.SaveChangesAsync(Ct);
        });

        Assert.Equal([1], await Site.StoredAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_commit_of_the_in_memory_provider_saves_its_message_or_throws(bool hasChanges)
    {
        var shop = await Site.StartBareAsync(builder =>
        {
            builder.AddRocketMQOutbox<MemoryDb>("rocketmq");
            builder.Services.AddDbContextPool<MemoryDb>(options => options.UseInMemoryDatabase(Folder["memory"])
                .ConfigureWarnings(static warnings => warnings.Ignore(InMemoryEventId.TransactionIgnoredWarning)));
        });
        await shop.RequestAsync<MemoryDb>(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            db.Publish(new OrderPlaced(1));
            if (hasChanges) db.Add(new Order(1));
            var error = await Record.ExceptionAsync(() => transaction.CommitAsync(Ct));

            Assert.Equal(hasChanges, error is InvalidOperationException);
            Assert.Equal(hasChanges ? 0 : 1, (await db.GetOutboxMessagesAsync(Ct)).Count);
        });
    }

    [Fact]
    public async Task A_pooled_context_forgets_the_failed_transaction_of_its_last_request()
    {
        var order = new Order(1);
        foreach (var commits in (bool[])[false, true])
        {
            await _shop.RequestAsync<ShopDb>(async db =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync(Ct);
                db.Add(order);
                db.Publish(new OrderPlaced(1));
                await db.SaveChangesAsync(Ct);
                if (commits) await transaction.CommitAsync(Ct);
            });
        }

        await using var reader = Site.Open();
        Assert.Single(await reader.GetOutboxMessagesAsync(Ct));
    }

    private sealed class MemoryDb(DbContextOptions<MemoryDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables().Entity<Order>();
    }
}
