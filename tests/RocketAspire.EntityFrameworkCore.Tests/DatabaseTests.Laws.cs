using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Laws;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part checks the two laws with drawn sequences of calls, and with the sequences that people write most often.</summary>
public abstract partial class DatabaseTests
{
    private int LawSeeds => int.TryParse(Environment.GetEnvironmentVariable("OUTBOX_SEEDS"), out var seeds) ? seeds : DefaultSeeds;

    protected virtual int DefaultSeeds => 150;

    [Theory]
    [InlineData("none")]
    [InlineData("inside")]
    [InlineData("outside")]
    public async Task Each_message_has_its_effect_once_wherever_a_middleware_repeats_its_handler(string retries)
    {
        List<int> ids = [.. Enumerable.Range(1, Math.Max(7, LawSeeds / 20))];
        foreach (var id in ids.Concat(ids)) await Site.RocketMQ.SendAsync(Placed(id), Ct);
        await Site.StartAsync(Consume, static outbox => outbox.DisableRelay = true);

        Assert.Empty(await Site.RocketMQ.RunRetriesAsync("Orders", "parcels", cancellationToken: Ct));
        await using var db = Site.Open();
        Assert.Equal(ids, await Site.ParcelsAsync());
        Assert.Equal(ids.Count, await db.Orders.CountAsync(Ct));
        Assert.Equal(ids, (await db.GetOutboxMessagesAsync(Ct)).Select(static message => message.Read<ParcelPacked>().OrderId).Order());

        void Consume(HostApplicationBuilder builder)
        {
            WithEvents(builder);
            builder.Services.AddSingleton<DrawnFailures>();
            builder.AddRocketMQConsumer<DrawnHandler, OrderPlaced>("rocketmq", "parcels", consumer =>
            {
                consumer.Concurrency = 1;
                if (retries == "outside") consumer.Use(RetryAsync);
                consumer.UseInbox<ShopDb>();
                if (retries == "inside") consumer.Use(RetryAsync);
            });
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_commit_stores_a_message_that_follows_the_last_save_unless_other_changes_are_unsaved(bool isFromServices)
    {
        var shop = await Site.StartAsync();
        await using var own = Site.Open();
        await (isFromServices ? shop.RequestAsync<ShopDb>(PlaceAsync) : PlaceAsync(own));

        var sent = await Site.RocketMQ.WaitForMessagesAsync("Orders", cancellationToken: Ct);
        Assert.Equal(1, Assert.Single(sent).Read<OrderPlaced>().Id);
        Assert.Equal([1], await own.Orders.Select(static order => order.Id).ToListAsync(Ct));

        static Task PlaceAsync(ShopDb db) => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var first = await db.Database.BeginTransactionAsync(Ct);
            db.Add(new Order(1));
            await db.SaveChangesAsync(Ct);
            db.Publish(new OrderPlaced(1));
            await first.CommitAsync(Ct);

            await using var second = await db.Database.BeginTransactionAsync(Ct);
            db.Add(new Order(2));
            db.Publish(new OrderPlaced(2));
            await Assert.ThrowsAsync<InvalidOperationException>(() => second.CommitAsync(Ct));
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_commit_stores_a_message_of_an_interceptor_that_is_added_after_the_outbox(bool isSynchronous)
    {
        var shop = await Site.StartAsync(static builder =>
            builder.Services.ConfigureDbContext<ShopDb>(static options => options.AddInterceptors(new TransactionEvents())));
        foreach (var id in (int[])[1, 2])
        {
            await shop.RetryAsync(async db =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync(Ct);
                db.Add(new Order(id));
                await db.SaveChangesAsync(Ct);
                TransactionEvents.Raise(db, () => db.Publish(new OrderPlaced(id), "one key"));
                if (isSynchronous) transaction.Commit();
                else await transaction.CommitAsync(Ct);
            });
        }

        await shop.WaitForAsync(pending: 0);
        Assert.Equal([1, 2], await Site.IdsAsync());
        Assert.False(Site.Logs.Contains("hasn't saved"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_rollback_keeps_the_message_that_an_interceptor_publishes_about_it(bool isAddedFirst)
    {
        var shop = await Site.StartBareAsync(builder =>
        {
            if (isAddedFirst) AddInterceptor(builder);
            builder.AddRocketMQOutbox<ShopDb>("rocketmq");
            if (!isAddedFirst) AddInterceptor(builder);
        });
        await shop.RetryAsync(static async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            await transaction.CreateSavepointAsync("attempt", Ct);
            db.Publish(new OrderPlaced(1));
            TransactionEvents.Raise(db, () => db.Publish(new OrderPlaced(2)));
            transaction.RollbackToSavepoint("attempt");
            await transaction.CommitAsync(Ct);
        });

        await shop.WaitForAsync(pending: 0);
        Assert.Equal([2], await Site.IdsAsync());

        static void AddInterceptor(HostApplicationBuilder builder) =>
            builder.Services.ConfigureDbContext<ShopDb>(static options => options.AddInterceptors(new TransactionEvents()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_message_that_a_commit_outside_of_EF_leaves_unsaved_is_logged_and_a_withdrawn_one_is_not(bool isPooled)
    {
        var shop = await Site.StartBareAsync(builder =>
        {
            if (isPooled) Site.AddContext<GuestDb>(builder);
            else builder.Services.AddDbContext<GuestDb>(Site.UseDatabase);
            builder.AddRocketMQOutbox<GuestDb>("rocketmq");
        });
        foreach (var isWithdrawn in (bool[])[true, false])
        {
            await shop.RequestAsync<GuestDb>(async db =>
            {
                await db.Database.OpenConnectionAsync(Ct);
                await using var foreign = await db.Database.GetDbConnection().BeginTransactionAsync(Ct);
                await db.Database.UseTransactionAsync(foreign, Ct);
                db.Publish(new OrderPlaced(1));
                await foreign.CommitAsync(Ct);
                if (isWithdrawn) db.ChangeTracker.Clear();
            });
            Assert.Equal(!isWithdrawn, Site.Logs.Contains("GuestDb has given up 1 published messages that it hasn't saved"));
        }
    }

    [Fact]
    public async Task A_rollback_to_a_savepoint_withdraws_its_message_and_leaves_equal_ones_of_other_rounds()
    {
        var shop = await Site.StartAsync();
        await shop.RetryAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            foreach (var round in (int[])[1, 2, 3])
            {
                await transaction.CreateSavepointAsync("round", Ct);
                await db.InsertOrderAsync(round);
                db.Publish(new OrderPlaced(1));
                if (round == 2) await transaction.RollbackToSavepointAsync("round", Ct);
                await transaction.ReleaseSavepointAsync("round", Ct);
            }

            await transaction.CommitAsync(Ct);
        });

        await shop.WaitForAsync(0);
        Assert.Equal([1, 1], await Site.IdsAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_message_for_saved_changes_survives_a_later_savepoint_and_fails_the_commit_when_Clear_drops_it(bool usesSavepoint)
    {
        var shop = await Site.StartAsync();
        await shop.RetryAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            db.Add(new Order(1));
            await db.SaveChangesAsync(Ct);
            db.Publish(new OrderPlaced(1));
            if (usesSavepoint)
            {
                await transaction.CreateSavepointAsync("second", Ct);
                db.Add(new Order(2));
                await db.SaveChangesAsync(Ct);
                await transaction.RollbackToSavepointAsync("second", Ct);
            }

            db.ChangeTracker.Clear();
            if (usesSavepoint) await transaction.CommitAsync(Ct);
            else await Assert.ThrowsAsync<InvalidOperationException>(() => transaction.CommitAsync(Ct));
        });

        await shop.WaitForAsync(0);
        Assert.Equal(usesSavepoint ? 1 : 0, (await Site.IdsAsync()).Count);
    }

    [Fact]
    public async Task A_middleware_that_repeats_a_successful_handler_keeps_both_effects_and_is_reported()
    {
        var shop = await Site.StartAsync(static builder =>
        {
            builder.Services.AddSingleton(new Script());
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", static consumer =>
                consumer.UseInbox<ShopDb>().Use(static async (call, next, token) =>
                {
                    await next(call, token);
                    return await next(call, token);
                }));
        });
        await Site.RocketMQ.SendAsync(Placed(1), Ct);

        await SettleAsync(Site, shop);
        Assert.Equal([1, 1], await Site.ParcelsAsync());
        Assert.True(Site.Logs.Contains("calls the handler again after it has succeeded"));
    }

    [Fact]
    public async Task A_message_of_a_context_made_with_new_for_an_unknown_connection_is_reported()
    {
        await using var db = Site.Open();
        db.PublishTo("typo", new OrderPlaced(1));
        await db.SaveChangesAsync(Ct);

        await Site.StartAsync(outbox: static outbox => outbox.DegradedAfter = TimeSpan.FromMilliseconds(10));
        await Eventually.TrueAsync("the warning", () => Site.Logs.Contains("for the connection '?TYPO'"));
    }

    [Fact]
    public async Task Dapper_and_a_message_share_a_transaction_in_a_request_and_in_a_handler()
    {
        await using var reader = Site.Open();
        var shop = await Site.StartAsync(Packing(new Script(static async (db, call) =>
        {
            await DapperSnippets.PackAsync(db, -call);
            return call == 1 ? ConsumeResult.RetryLater : ConsumeResult.Success;
        })));
        await shop.RequestAsync<ShopDb>(static db =>
            db.Database.CreateExecutionStrategy().ExecuteAsync(() => DapperSnippets.PlaceAsync(db, 1)));

        await Eventually.TrueAsync("the parcel", async () =>
        {
            await Site.RocketMQ.AdvanceAsync(TimeSpan.FromMinutes(1), Ct);
            return (await Site.ParcelsAsync()).Count > 0;
        });
        Assert.Equal([-2, 1], await reader.Orders.Select(static order => order.Id).OrderBy(static id => id).ToListAsync(Ct));
    }

    private static void WithEvents(HostApplicationBuilder builder) =>
        builder.Services.ConfigureDbContext<ShopDb>(static options => options.AddInterceptors(new DomainEvents()));

    /// <summary>Calls the handler up to three times, and hides its exceptions.</summary>
    private static async ValueTask<ConsumeResult> RetryAsync(
        RocketMQHandlerContext call, RocketMQHandlerDelegate next, CancellationToken token)
    {
        for (var attempt = 0; attempt < 3; attempt++)
        {
            var result = ConsumeResult.RetryLater;
            await Record.ExceptionAsync(async () => result = await next(call, token));
            if (result == ConsumeResult.Success) return result;
        }

        return ConsumeResult.RetryLater;
    }
}
