using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Laws;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part checks the law of the outbox, and that a program works once it follows the remedy.</summary>
public abstract partial class DatabaseTests
{
    public static TheoryData<string> Remedies => [.. RefusedPrograms.ByRemedy.Keys];

    [Fact]
    public async Task The_outbox_stores_a_message_exactly_if_its_transaction_commits()
    {
        IHost[] shops = [await StartWithEventsAsync(Site), await StartWithEventsAsync(Site, isOutboxFirst: true)];
        await using var reader = Site.Open();
        var (messages, refusals) = (0, 0);
        for (var seed = 1; seed <= LawSeeds; seed++)
        {
            OutboxSequence sequence = null!;
            await shops[seed % shops.Length].RetryAsync(db =>
            {
                sequence = new(db, seed);
                return sequence.RunAsync();
            });

            sequence.Check(await Site.StoredAsync(), await reader.Orders.Select(static order => order.Id).ToListAsync(Ct));
            messages += await reader.Set<OutboxRow>().ExecuteDeleteAsync(Ct);
            refusals += sequence.Refusals;
            await reader.Orders.ExecuteDeleteAsync(Ct);
        }

        // An outbox that refuses everything would also keep the law.
        Assert.True(messages > LawSeeds / 2 && refusals > 0, $"{messages} messages and {refusals} refusals");
    }

    [Theory]
    [MemberData(nameof(Remedies))]
    public async Task The_outbox_refuses_a_program_until_it_follows_the_remedy(string remedy)
    {
        var (shop, program) = (await StartWithEventsAsync(Site), RefusedPrograms.ByRemedy[remedy]);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RetryAsync(db => program(db, false)));
        Assert.Contains(remedy, refusal.Message);
        await Site.AssertPlacedAsync();

        Site.Logs.Clear();
        await shop.RetryAsync(db => program(db, true));
        await Site.AssertPlacedAsync(1);
        Assert.False(Site.Logs.Contains("hasn't saved"));
    }

    [Theory]
    [InlineData("the same save")]
    [InlineData("an equal message")]
    [InlineData("another value")]
    public async Task After_a_conflict_the_outbox_accepts_only_the_same_work(string second)
    {
        var shop = await StartWithEventsAsync(Site);
        await shop.RequestAsync<ShopDb>(async db =>
        {
            var parcel = db.Add(new Parcel(0, 1));
            db.Remove(new Order(8));
            var id = db.Publish(new OrderPlaced(1));
            await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync(Ct));
            await db.InsertOrderAsync(8);
            if (second == "an equal message") Assert.Equal(id, db.Publish(new OrderPlaced(1)));
            if (second == "another value") parcel.Property(static one => one.OrderId).CurrentValue = 2;
            var error = await Record.ExceptionAsync(() => db.SaveChangesAsync(Ct));
            Assert.Equal(second == "another value", error is InvalidOperationException);
        });

        Assert.Equal(second == "another value" ? [] : [1], await Site.StoredAsync());
    }

    [Fact]
    public async Task The_outbox_reports_an_event_after_a_save_outside_a_transaction()
    {
        var shop = await StartWithEventsAsync(Site);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.SaveAsync(static db =>
        {
            db.Add(new Order(1));
            DomainEvents.Raise(db, () => db.Publish(new OrderPlaced(1)));
        }));

        Assert.Contains("wrap the save in a transaction", refusal.Message);
    }

    [Theory]
    [InlineData("the other context")]
    [InlineData("the publishing context")]
    [InlineData("the connection")]
    public async Task The_outbox_stops_the_commit_of_another_context_in_its_transaction(string beginner)
    {
        var shop = await StartWithEventsAsync(Site);

        var unsaved = await Assert.ThrowsAsync<InvalidOperationException>(() => PlaceAsync(saves: false, rollsBack: false));
        var undone = await Assert.ThrowsAsync<InvalidOperationException>(() => PlaceAsync(saves: true, rollsBack: true));
        await PlaceAsync(saves: true, rollsBack: false);

        Assert.Contains("before the commit", unsaved.Message);
        Assert.Contains("before another context uses the transaction", undone.Message);
        await Site.AssertPlacedAsync(1);

        Task PlaceAsync(bool saves, bool rollsBack) => shop.RetryAsync(async db =>
        {
            await using var other = Site.Open();
            await db.Database.OpenConnectionAsync(Ct);
            other.Database.SetDbConnection(db.Database.GetDbConnection());
            var owner = beginner == "the other context" ? other : db;
            await using var owned = beginner == "the connection" ? null : await owner.Database.BeginTransactionAsync(Ct);
            await using var raw = owned is null ? await db.Database.GetDbConnection().BeginTransactionAsync(Ct) : null;
            await db.Database.UseTransactionAsync(raw ?? owned!.GetDbTransaction(), Ct);
            var transaction = (await other.Database.UseTransactionAsync(raw ?? owned!.GetDbTransaction(), Ct))!;
            await transaction.CreateSavepointAsync("first", Ct);
            await other.InsertOrderAsync(1);
            db.Publish(new OrderPlaced(1));
            if (rollsBack) await transaction.RollbackToSavepointAsync("first", Ct);
            if (saves) await db.SaveChangesAsync(Ct);
            await transaction.CommitAsync(Ct);
        });
    }

    [Fact]
    public async Task The_outbox_checks_the_commit_after_a_save_whose_failure_EF_does_not_report()
    {
        var shop = await StartWithEventsAsync(Site);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RetryAsync(static async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            var order = db.Add(new Order(1)).Entity;
            await db.SaveChangesAsync(Ct);
            db.Publish(new OrderPlaced(1));
            typeof(Order).GetProperty(nameof(Order.Id))!.SetValue(order, 2);
            await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync(Ct));
            db.ChangeTracker.Clear();
            await transaction.CommitAsync(Ct);
        }));

        Assert.Contains("has left the change tracker", refusal.Message);
        await Site.AssertPlacedAsync();
    }

    [Fact]
    public async Task A_context_made_with_new_saves_its_events_and_follows_the_same_rules()
    {
        var options = new DbContextOptionsBuilder<ShopDb>(Site.OptionsOf<ShopDb>());
        await using var db = new ShopDb(options.AddInterceptors(new DomainEvents(), new TransactionEvents()).Options);
        db.Add(new Order(1));
        DomainEvents.RaiseBeforeSave(db, () => db.Publish(new OrderPlaced(1)));
        await db.SaveChangesAsync(Ct);
        await Site.AssertPlacedAsync(1);

        await using var transaction = await db.Database.BeginTransactionAsync(Ct);
        TransactionEvents.Raise(db, () => db.Publish(new OrderPlaced(2)));
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => transaction.CommitAsync(Ct));
        Assert.Contains("publish before the commit", refusal.Message);
    }
}
