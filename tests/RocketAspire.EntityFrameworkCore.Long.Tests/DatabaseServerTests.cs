using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests;

/// <summary>Adds costly cases, and the rules for databases in which several transactions write at the same time.</summary>
public abstract class DatabaseServerTests : DatabaseTests
{
    [Theory]
    [InlineData("CrashAfterCommit", 1, new[] { 1, 1, 2, 3 })]
    [InlineData("CrashAfterCommit", 2, new[] { 1, 1, 2, 2, 3, 3 })]
    [InlineData("CrashAfterCommit", 3, new[] { 1, 1, 2, 2, 3, 3 })]
    public Task An_instance_crashes_after_each_kind_of_commit(string kind, int commit, int[] expected) =>
        An_instance_crashes_at_a_save_a_transaction_or_a_statement_and_writes_nothing_more(kind, commit, expected);

    [Fact]
    public async Task Filters_audit_columns_proxies_and_a_demand_for_a_user_stop_neither_outbox_nor_inbox()
    {
        await using var site = await StartAsync(createsTables: false);
        await using var reader = new TenantDb(site.OptionsOf<TenantDb>());
        await reader.Database.EnsureCreatedAsync(Ct);
        var shop = await site.StartBareAsync(builder =>
        {
            builder.Services.AddDbContext<TenantDb>(site.UseDatabase);
            builder.AddRocketMQOutbox<TenantDb>("rocketmq");
            builder.AddRocketMQConsumer<TenantHandler, OrderPlaced>("rocketmq", "parcels", static one => one.UseInbox<TenantDb>());
        });
        await shop.RequestAsync<TenantDb>(static db =>
        {
            db.User = "ann";
            foreach (var id in (int[])[1, 1, 2]) db.Publish(Placed(id));
            return db.SaveChangesAsync(Ct);
        });

        await site.RocketMQ.WaitForMessagesAsync("Orders", 3, cancellationToken: Ct);
        await site.RocketMQ.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        await Eventually.TrueAsync("an empty outbox", async () => await reader.GetOutboxMessagesAsync(Ct) is []);
        Assert.Equal(2, (await site.RocketMQ.GetMessagesAsync("Parcels", Ct)).Count);
        Assert.True(await shop.Services.GetRequiredService<RocketMQInbox<TenantDb>>().ForgetAsync("parcels", "order-1", Ct));
    }

    [Fact]
    public async Task A_repeated_transaction_scope_publishes_once_and_one_that_is_not_completed_publishes_nothing()
    {
        var (shop, attempts) = (await Site.StartAsync(), 0);
        foreach (var id in (int[])[1, 2])
        {
            await shop.RetryAsync(async db =>
            {
                using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
                db.Publish(new OrderPlaced(id));
                if (++attempts == 1) throw new TimeoutException();
                await db.SaveChangesAsync(Ct);
                if (id == 1) scope.Complete();
            });
        }

        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_outbox_aborts_a_transaction_scope_that_lacks_its_message(bool saves)
    {
        var shop = await StartWithEventsAsync(Site);
        var error = await Record.ExceptionAsync(() => shop.RetryAsync(async db =>
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            db.Add(new Order(1));
            await db.SaveChangesAsync(Ct);
            db.Publish(new OrderPlaced(1));
            if (saves) await db.SaveChangesAsync(Ct);
            scope.Complete();
        }));

        if (saves) Assert.Null(error);
        else Assert.Contains("before the commit", Assert.IsType<TransactionAbortedException>(error).InnerException?.Message);
        await Site.AssertPlacedAsync(saves ? [1] : []);
    }

    [Fact]
    public async Task A_counter_in_an_inner_transaction_scope_leaves_the_message_of_the_outer_one()
    {
        var shop = await Site.StartAsync();
        await shop.RetryAsync(static async db =>
        {
            using var outer = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            db.Add(new Order(1));
            await db.SaveChangesAsync(Ct);
            db.Publish(new OrderPlaced(1));
            using (var inner = new TransactionScope(TransactionScopeOption.RequiresNew, TransactionScopeAsyncFlowOption.Enabled))
            {
                await db.Parcels.ExecuteDeleteAsync(Ct);
                inner.Complete();
            }

            await db.SaveChangesAsync(Ct);
            outer.Complete();
        });

        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_running_handler_does_not_block_the_removal_of_other_keys()
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        var inbox = shop.Services.GetRequiredService<RocketMQInbox<ShopDb>>();
        await HandleAsync(shop, new Script(), [.. Enumerable.Range(1, 100).Select(Received)]);
        var mayEnd = new TaskCompletionSource<ConsumeResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        var slow = new Script((_, _) => mayEnd.Task);
        var running = HandleAsync(shop, slow, Received(0));
        try
        {
            await Eventually.TrueAsync("the handler", () => slow.Calls == 1);
            Assert.Equal(100, await inbox.ForgetSinceAsync("parcels", DateTimeOffset.UnixEpoch, Ct).WaitAsync(Eventually.Limit, Ct));
        }
        finally
        {
            mayEnd.SetResult(ConsumeResult.Success);
            await running;
        }
    }

    [Fact]
    public async Task A_transaction_that_commits_late_holds_nothing_back_and_precedes_what_is_published_after_it()
    {
        var shop = await Site.StartAsync(Instances.RefuseFlagged);
        var isSaved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var mayCommit = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var late = shop.RetryAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(Ct);
            db.Publish(new OrderPlaced(101), "ann");
            await db.SaveChangesAsync(Ct);
            isSaved.SetResult();
            await mayCommit.Task.WaitAsync(Eventually.LongestHold, Ct);
            await transaction.CommitAsync(Ct);
        });
        await isSaved.Task.WaitAsync(Eventually.Limit, Ct);
        try
        {
            await shop.PublishAsync("ann", Enumerable.Range(0, 100));
            await shop.WaitForAsync(0);
            var refused = Instances.Refused("Refused");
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
        Assert.Equal(Enumerable.Range(0, 103), await Site.IdsAsync());
    }

    [Fact]
    public async Task A_relay_takes_its_lease_during_a_commit_and_does_not_keep_it_for_a_slow_one()
    {
        var commit = new SlowCommit();
        var shop = await Site.StartAsync(
            builder => builder.Services.ConfigureDbContext<ShopDb>(options => options.AddInterceptors(commit)),
            static outbox => outbox.PollInterval = TimeSpan.FromDays(1));
        await using var db = Site.Open();
        var releasedLease = db.Set<OutboxLeaseRow>().Where(static row => row.Connection == "rocketmq" && row.Owner == null);

        var saving = shop.SaveAsync(static own =>
        {
            own.Orders.Add(new(1));
            own.Publish(new OrderPlaced(1));
        });
        await Eventually.TrueAsync("a lease that was taken and released", () => releasedLease.AnyAsync(Ct));
        commit.Answer.SetResult();
        await saving;

        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }

    [Fact]
    public async Task No_row_of_three_instances_waits_for_a_poll_or_is_sent_twice()
    {
        List<IHost> shops = [];
        while (shops.Count < 3) shops.Add(await Site.StartAsync(outbox: static outbox => outbox.PollInterval = TimeSpan.FromDays(1)));

        for (var first = 0; first < 150; first += shops.Count)
        {
            await Task.WhenAll(shops.Select((shop, i) => shop.SaveAsync(db =>
            {
                db.Orders.Add(new(first + i));
                db.Publish(new OrderPlaced(first + i));
            })));
            await shops[0].WaitForAsync(0);
        }

        Assert.Equal(Enumerable.Range(0, 150), (await Site.IdsAsync()).Order());
    }

    /// <summary>Keeps the application waiting for the answer to its commit.</summary>
    private sealed class SlowCommit : DbTransactionInterceptor
    {
        public TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Task TransactionCommittedAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) => Answer.Task;
    }
}
