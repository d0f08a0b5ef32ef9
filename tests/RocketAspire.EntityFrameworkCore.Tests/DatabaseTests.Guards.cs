using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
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
        await using var site = await StartAsync();
        var (shop, attempts) = (await StartWithEventsAsync(site, isOutboxFirst), 0);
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

    [Theory]
    [InlineData("current time", 1)]
    [InlineData("appointment", 2)]
    [InlineData("random id", 2)]
    public async Task A_repeated_event_counts_once_if_only_the_current_time_differs_and_is_otherwise_reported(string value, int stored)
    {
        await using var site = await StartAsync();
        var shop = await site.StartAsync(outbox: static outbox => outbox.DisableRelay = true);
        List<RocketMQMessage> published = [];
        await shop.RequestAsync<ShopDb>(db => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            var time = value == "appointment" ? DateTimeOffset.Now.AddHours(published.Count + 1) : DateTimeOffset.Now;
            published.Add(RocketMQMessage.Of("Orders", new { At = time, Id = value == "random id" ? Guid.NewGuid() : Guid.Empty }));
            db.Add(new Parcel(0, 1));
            db.Publish(published[^1]);
            if (published.Count == 1) throw new TimeoutException();
            await db.SaveChangesAsync(Ct);
            await transaction.CommitAsync(Ct);
        }));

        await using var reader = site.Open();
        var bodies = (await reader.GetOutboxMessagesAsync(Ct)).Select(static message => message.Body.ToArray());
        Assert.Equal(published[^stored..].Select(static message => message.Body.ToArray()), bodies);
        Assert.Equal(stored == 2, site.Logs.Contains("it has two effects"));
    }

    [Fact]
    public async Task The_commits_of_a_job_store_their_own_messages_and_not_that_of_a_disposed_transaction()
    {
        await using var site = await StartAsync();
        var shop = await site.StartAsync();
        await shop.RequestAsync<ShopDb>(static db => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            foreach (var id in (int[])[1, 2, 3, 4])
            {
                await using var transaction = await db.Database.BeginTransactionAsync(Ct);
                await OutboxSequence.InsertOrderAsync(db, id);
                db.Publish(new OrderPlaced(id), "job");
                if (id != 2) await transaction.CommitAsync(Ct);
            }
        }));

        await shop.WaitForAsync(0);
        Assert.Equal([1, 3, 4], await site.IdsAsync());
        Assert.True(site.Logs.Contains("its transaction was disposed"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_save_reports_the_message_that_a_rollback_has_withdrawn_unless_it_is_published_again(bool publishesAgain)
    {
        await using var site = await StartAsync();
        var shop = await site.StartAsync(outbox: static outbox => outbox.DisableRelay = true);
        await shop.RequestAsync<ShopDb>(db => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            db.Publish(new OrderPlaced(1));
            await transaction.RollbackAsync(Ct);
            if (publishesAgain) db.Publish(new OrderPlaced(1));
            db.Add(new Order(1));
            await db.SaveChangesAsync(Ct);
        }));

        Assert.Equal(publishesAgain ? 1 : 0, (await shop.Outbox().GetStatusAsync(Ct)).Pending);
        Assert.Equal(!publishesAgain, site.Logs.Contains("which a rollback has withdrawn"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_handler_without_an_inbox_is_reported_if_it_leaves_changes_unsaved(bool saves)
    {
        await using var site = await StartAsync();
        await site.StartBareAsync(builder =>
        {
            builder.Services.AddDbContext<BillingDb>(static _ => throw new InvalidOperationException("only a request has a tenant"));
            builder.AddRocketMQConsumer<PlainHandler, OrderPlaced>("rocketmq", "parcels");
            builder.Services.AddSingleton<Func<ShopDb, Task>>(db => saves ? db.SaveChangesAsync() : Task.CompletedTask);
        });
        await site.RocketMQ.SendAsync(Placed(1), Ct);

        await site.RocketMQ.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        Assert.Equal(!saves, site.Logs.Contains("left unsaved changes in ShopDb"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_retry_with_leftover_changes_stores_the_first_message_only_by_its_own_save_and_with_a_warning(bool saves)
    {
        await using var site = await StartAsync();
        var (shop, attempts) = (await StartWithEventsAsync(site, isOutboxFirst: false), 0);
        await shop.RequestAsync<ShopDb>(db => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            attempts++;
            if (attempts == 1)
            {
                await DapperSnippets.PackAsync(db, 1);
                db.Publish(new OrderPlaced(1));
                db.Add(new Parcel(0, 1));
                throw new TimeoutException();
            }

            if (saves) db.Add(new Order(2));
            if (saves) await db.SaveChangesAsync(Ct);
            await transaction.CommitAsync(Ct);
        }));

        Assert.Equal(saves ? 1 : 0, (await shop.Outbox().GetStatusAsync(Ct)).Pending);
        Assert.Equal(saves, site.Logs.Contains("may announce a change"));
    }

    [Fact]
    public async Task Clear_reports_an_event_that_follows_the_save_of_another_interceptor()
    {
        await using var site = await StartAsync();
        var shop = await StartWithEventsAsync(site, isOutboxFirst: false);
        await shop.RequestAsync<ShopDb>(static async db =>
        {
            db.Add(new Order(1));
            DomainEvents.Raise(db, () => db.SaveChanges());
            DomainEvents.Raise(db, () => db.Publish(new OrderPlaced(1)));
            await db.SaveChangesAsync(Ct);
            db.ChangeTracker.Clear();
        });

        Assert.True(site.Logs.Contains("commits without message"));
    }

    private static Task<IHost> StartWithEventsAsync(Site site, bool isOutboxFirst, bool isStrict = false) => site.StartBareAsync(builder =>
    {
        if (!isOutboxFirst) WithEvents(builder);
        builder.AddRocketMQOutbox<ShopDb>("rocketmq", outbox => (outbox.DisableRelay, outbox.Strict) = (true, isStrict));
        if (isOutboxFirst) WithEvents(builder);
    });

    private sealed class PlainHandler(ShopDb db, Func<ShopDb, Task> finish) : IRocketMQMessageHandler<OrderPlaced>
    {
        public async ValueTask<ConsumeResult> HandleAsync(OrderPlaced placed, RocketMQReceivedMessage message, CancellationToken token)
        {
            db.Add(new Parcel(0, placed.Id));
            await finish(db);
            return ConsumeResult.Success;
        }
    }
}
