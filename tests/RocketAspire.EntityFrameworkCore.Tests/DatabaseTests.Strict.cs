using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Laws;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part checks the law of a strict outbox, and that a program works once it follows the remedy.</summary>
public abstract partial class DatabaseTests
{
    public static TheoryData<string> Remedies => [.. StrictPrograms.ByRemedy.Keys];

    [Fact]
    public async Task A_strict_outbox_stores_a_message_exactly_if_its_transaction_commits()
    {
        await using var site = await StartAsync();
        IHost[] shops = [await StartStrictAsync(site), await StartWithEventsAsync(site, isOutboxFirst: true, isStrict: true)];
        await using var reader = site.Open();
        var (messages, refusals) = (0, 0);
        for (var seed = 1; seed <= LawSeeds; seed++)
        {
            StrictSequence sequence = null!;
            await shops[seed % shops.Length].RetryAsync(db =>
            {
                sequence = new(db, seed);
                return sequence.RunAsync();
            });

            sequence.Check(await site.StoredAsync(), await reader.Orders.Select(static order => order.Id).ToListAsync(Ct));
            messages += await reader.Set<OutboxRow>().ExecuteDeleteAsync(Ct);
            refusals += sequence.Refusals;
            await reader.Orders.ExecuteDeleteAsync(Ct);
        }

        // An outbox that refuses everything would also keep the law.
        Assert.True(messages > LawSeeds / 2 && refusals > 0, $"{messages} messages and {refusals} refusals");
    }

    [Theory]
    [MemberData(nameof(Remedies))]
    public async Task A_strict_outbox_refuses_a_program_until_it_follows_the_remedy(string remedy)
    {
        await using var site = await StartAsync();
        var (shop, program) = (await StartStrictAsync(site), StrictPrograms.ByRemedy[remedy]);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RetryAsync(db => program(db, false)));
        Assert.Contains(remedy, refusal.Message);
        await site.AssertPlacedAsync();

        site.Logs.Clear();
        await shop.RetryAsync(db => program(db, true));
        await site.AssertPlacedAsync(1);
        Assert.False(site.Logs.Contains("hasn't saved"));
    }

    [Theory]
    [InlineData("the same save")]
    [InlineData("an equal message")]
    [InlineData("another value")]
    public async Task After_a_conflict_a_strict_outbox_accepts_only_the_same_work(string second)
    {
        await using var site = await StartAsync();
        var shop = await StartStrictAsync(site);
        await shop.RequestAsync<ShopDb>(async db =>
        {
            var parcel = db.Add(new Parcel(0, 1));
            db.Remove(new Order(8));
            var id = db.Publish(new OrderPlaced(1));
            await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync(Ct));
            await OutboxSequence.InsertOrderAsync(db, 8);
            if (second == "an equal message") Assert.Equal(id, db.Publish(new OrderPlaced(1)));
            if (second == "another value") parcel.Property(static one => one.OrderId).CurrentValue = 2;
            var error = await Record.ExceptionAsync(() => db.SaveChangesAsync(Ct));
            Assert.Equal(second == "another value", error is InvalidOperationException);
        });

        Assert.Equal(second == "another value" ? [] : [1], await site.StoredAsync());
    }

    [Fact]
    public async Task A_strict_outbox_reports_an_event_after_a_save_outside_a_transaction()
    {
        await using var site = await StartAsync();
        var shop = await StartStrictAsync(site);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.SaveAsync(static db =>
        {
            db.Add(new Order(1));
            DomainEvents.Raise(db, () => db.Publish(new OrderPlaced(1)));
        }));

        Assert.Contains("wrap the save in a transaction", refusal.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_strict_outbox_stops_the_commit_of_a_context_whose_transaction_it_shares(bool saves)
    {
        await using var site = await StartAsync();
        var shop = await StartStrictAsync(site);
        var error = await Record.ExceptionAsync(() => shop.RetryAsync(async db =>
        {
            await using var owner = site.Open();
            owner.Database.SetDbConnection(db.Database.GetDbConnection());
            await using var transaction = await owner.Database.BeginTransactionAsync(Ct);
            await db.Database.UseTransactionAsync(transaction.GetDbTransaction(), Ct);
            await OutboxSequence.InsertOrderAsync(owner, 1);
            db.Publish(new OrderPlaced(1));
            if (saves) await db.SaveChangesAsync(Ct);
            await transaction.CommitAsync(Ct);
        }));

        if (!saves) Assert.Contains("before the commit", error?.Message);
        await site.AssertPlacedAsync(saves ? [1] : []);
    }

    private protected static Task<IHost> StartStrictAsync(Site site) => StartWithEventsAsync(site, isOutboxFirst: false, isStrict: true);
}
