using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>The rules of the outbox and the inbox, which hold on each database. This part is about publishing.</summary>
public abstract partial class DatabaseTests : IAsyncLifetime
{
    private protected Site Site { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Site = await StartAsync();

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        // A test has no site when it is skipped for a missing database server.
        return Site?.DisposeAsync() ?? default;
    }

    [Fact]
    public async Task A_message_is_saved_with_its_order_or_not_at_all_and_a_repeated_save_stores_it_once()
    {
        var shop = await Site.StartAsync();
        await shop.SaveAsync(static db => db.Add(new Order(1)));
        await shop.RequestAsync<ShopDb>(async db =>
        {
            db.Add(new Order(1));
            db.Publish(new OrderPlaced(2));
            await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync(Ct));
            Assert.Equal(0, (await shop.Outbox().GetStatusAsync(Ct)).Pending);
            Assert.Empty(await Site.IdsAsync());
            db.ChangeTracker.Clear();
            db.Add(new Order(2));
            db.Publish(new OrderPlaced(2));
            await db.SaveChangesAsync(Ct);
            await db.SaveChangesAsync(Ct);
        });

        await shop.WaitForAsync(0);
        Assert.Equal([2], await Site.IdsAsync());
    }

    [Theory]
    [InlineData("cancelled")]
    [InlineData("transaction")]
    [InlineData("unaccepted")]
    public async Task Code_that_is_repeated_after_a_failure_publishes_its_messages_once(string failure)
    {
        var (shop, attempts) = (await Site.StartAsync(), 0);
        await shop.RetryAsync(async db =>
        {
            using var trace = new Activity("attempt").Start();
            await using var transaction = failure == "cancelled" ? null : await db.Database.BeginTransactionAsync(Ct);
            foreach (var id in (int[])[1, 1, 2]) db.Publish(new OrderPlaced(id), "ann");
            if (++attempts == 1)
            {
                var cancelled = new CancellationToken(canceled: true);
                if (failure == "unaccepted") await db.SaveChangesAsync(acceptAllChangesOnSuccess: false, Ct);
                if (failure == "cancelled") await Assert.ThrowsAnyAsync<OperationCanceledException>(() => db.SaveChangesAsync(cancelled));
                throw new TimeoutException();
            }

            await db.SaveChangesAsync(Ct);
            if (transaction is not null) await transaction.CommitAsync(Ct);
        });

        await shop.WaitForAsync(0);
        Assert.Equal([1, 1, 2], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_cleared_context_publishes_with_the_same_entity_but_not_after_a_rollback_to_a_savepoint()
    {
        var (shop, order) = (await Site.StartAsync(), new Order(1));
        await shop.RetryAsync(async db =>
        {
            foreach (var commits in (bool[])[false, true])
            {
                db.ChangeTracker.Clear();
                await using var attempt = await db.Database.BeginTransactionAsync(Ct);
                db.Add(order);
                await db.SaveChangesAsync(Ct);
                db.Publish(new OrderPlaced(1), "ann");
                await db.SaveChangesAsync(Ct);
                if (commits) await attempt.CommitAsync(Ct);
            }

            await using var last = await db.Database.BeginTransactionAsync(Ct);
            await last.CreateSavepointAsync("before", Ct);
            db.Add(new Order(2));
            await db.SaveChangesAsync(Ct);
            await last.RollbackToSavepointAsync("before", Ct);
            Assert.Throws<InvalidOperationException>(() => db.Publish(new OrderPlaced(2)));
        });

        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_context_that_tracks_the_saves_of_a_failed_transaction_publishes_only_after_it_is_cleared()
    {
        var shop = await Site.StartAsync();
        await shop.RetryAsync(async db =>
        {
            await using (await db.Database.BeginTransactionAsync(Ct))
            {
                db.Add(new Order(1));
                await db.SaveChangesAsync(Ct);
            }

            await using (var second = await db.Database.BeginTransactionAsync(Ct))
            {
                await db.SaveChangesAsync(Ct);
                var refusal = Assert.Throws<InvalidOperationException>(() => db.Publish(new OrderPlaced(1)));
                Assert.Contains("ChangeTracker.Clear()", refusal.Message);
                db.ChangeTracker.Clear();
                db.Add(new Order(1));
                db.Publish(new OrderPlaced(1), "ann");
                await db.SaveChangesAsync(Ct);
                await second.CommitAsync(Ct);
            }

            await using var foreign = await BeginOutsideOfEFAsync(db);
            db.Publish(new OrderPlaced(2), "ann");
            await db.SaveChangesAsync(Ct);
            await foreign.CommitAsync(Ct);
            await db.Database.UseTransactionAsync(null, Ct);
            db.Publish(new OrderPlaced(3), "ann");
            await db.SaveChangesAsync(Ct);
        });

        await shop.WaitForAsync(0);
        Assert.Equal([1, 2, 3], await Site.IdsAsync());

        static async Task<DbTransaction> BeginOutsideOfEFAsync(ShopDb db)
        {
            await db.Database.OpenConnectionAsync(Ct);
            var transaction = await db.Database.GetDbConnection().BeginTransactionAsync(Ct);
            await db.Database.UseTransactionAsync(transaction, Ct);
            return transaction;
        }
    }

    [Fact]
    public async Task The_health_check_names_a_missing_lease_table()
    {
        await using var db = Site.Open();
        var drop = $"DROP TABLE {new SqlNames(db, typeof(OutboxLeaseRow)).Table}";
        await db.Database.ExecuteSqlRawAsync(drop, Ct);

        var health = await (await Site.StartAsync()).HealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("RocketMQOutboxLease: add a migration", health.Description);
    }

    [Fact]
    public async Task A_backlog_that_takes_too_long_to_count_is_only_degraded()
    {
        var clock = new ManualTimeProvider(TestClock.Now);
        var slow = new BeforeQueries("count(", token =>
        {
            clock.Advance(TimeSpan.FromSeconds(5));
            return Task.Delay(Timeout.Infinite, token);
        });
        var shop = await Site.StartAsync(builder =>
            builder.Services.AddSingleton<TimeProvider>(clock).ConfigureDbContext<ShopDb>(options => options.AddInterceptors(slow)));
        // A check's timeout runs in real time. On a busy machine, EF needs that long to prepare a context with new interceptors.
        await shop.RequestAsync<ShopDb>(static db => db.Set<OutboxLeaseRow>().AnyAsync(Ct));

        var health = await shop.HealthAsync();
        Assert.True(health.Status == HealthStatus.Degraded, $"{health.Status}: {health.Description}");
        Assert.Contains("backlog is too large", health.Description);
    }

    [Fact]
    public async Task A_pooled_context_forgets_what_its_last_request_did_not_save()
    {
        var shop = await Site.StartAsync(outbox: static outbox => outbox.DisableRelay = true);
        await shop.RequestAsync<ShopDb>(static db => Task.FromResult(db.Publish(new OrderPlaced(1))));
        await shop.PublishAsync(null, 2);

        await (await Site.StartAsync()).WaitForAsync(0);
        Assert.Equal([2], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_save_and_the_commit_of_an_own_transaction_wake_the_relay_and_a_rollback_sends_nothing()
    {
        var shop = await Site.StartAsync(outbox: static outbox => outbox.PollInterval = TimeSpan.FromDays(1));
        foreach (var id in (int[])[1, 2, 3])
        {
            await shop.RetryAsync(async db =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync(Ct);
                db.Publish(new OrderPlaced(id), "ann");
                await db.SaveChangesAsync(Ct);
                Assert.DoesNotContain(id, await Site.IdsAsync());
                if (id != 2) await transaction.CommitAsync(Ct);
            });
            await shop.WaitForAsync(0);
        }

        await shop.RequestAsync<ShopDb>(static db =>
        {
            db.Publish(new OrderPlaced(4), "ann");
            return Task.FromResult(db.SaveChanges());
        });
        await shop.WaitForAsync(0);
        Assert.Equal([1, 3, 4], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_save_whose_commit_loses_its_answer_has_one_effect()
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        await shop.RequestAsync<ShopDb>(db =>
        {
            db.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
            db.Publish(new OrderPlaced(1), "ann");
            Site.Commits.LoseNext();
            return db.SaveChangesAsync(Ct);
        });

        await SettleAsync(Site, shop);
        Assert.Equal([1, 1], await Site.IdsAsync());
        Assert.Equal([1], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task A_message_keeps_its_id_members_delivery_time_and_trace_through_a_failed_attempt()
    {
        var attempts = new List<RocketMQMessage>();
        var shop = await Site.StartAsync(builder => builder.BeforeSends(message =>
        {
            attempts.Add(message);
            return attempts.Count == 1 ? throw new RocketMQBrokerNotFoundException(null) : Task.CompletedTask;
        }));
        var message = new RocketMQMessage("Orders", Enumerable.Range(0, 100_000).Select(static i => (byte)i).ToArray())
        {
            Tag = "placed",
            Keys = ["a", "b"],
            Flag = 7,
            ShardingKey = "张三",
            Properties = new Dictionary<string, string> { ["note"] = "灯" + new string('x', 1000) },
            DeliverAfter = TimeSpan.FromMilliseconds(1),
        };
        using var request = new Activity("request").AddBaggage("tenant", "north").Start();
        var (id, began) = ("", TestClock.Now);
        await shop.SaveAsync(db => id = db.Publish(message));

        await shop.WaitForAsync(0);
        await Site.RocketMQ.AdvanceAsync(TimeSpan.FromSeconds(2), Ct);
        var received = Assert.Single(await Site.RocketMQ.WaitForMessagesAsync("Orders", cancellationToken: Ct));
        Assert.Equal((id, "placed", 7, "张三"), (received.MessageId, received.Tag, received.Flag, received.ShardingKey));
        Assert.Equal(message.Keys, received.Keys);
        Assert.Equal(message.Body.ToArray(), received.Body.ToArray());
        Assert.Equal(message.Properties["note"], received.Property("note"));
        Assert.Equal((request.Id, "tenant=north"), (received.Property("traceparent"), received.Property("baggage")));
        Assert.Equal(2, attempts.Count);
        Assert.Equal((id, attempts[1].DeliverAt), (attempts[0].MessageId, attempts[0].DeliverAt));
        Assert.InRange(attempts[0].DeliverAt!.Value, began, TestClock.Now);
    }

    [Fact]
    public async Task Two_contexts_on_one_database_send_to_two_clusters()
    {
        await using var other = await Site.StartServerAsync();
        var shop = await Site.StartAsync(builder =>
        {
            builder.Configuration["ConnectionStrings:other"] = other.ConnectionString;
            builder.AddKeyedRocketMQOutbox<ShopDb>("other");
            builder.AddKeyedRocketMQOutbox<BillingDb>("other", static outbox => outbox.PollInterval = TimeSpan.FromMilliseconds(20));
            builder.AddRocketMQOutbox<GuestDb>("rocketmq");
            Site.AddContext<BillingDb>(builder);
            Site.AddContext<GuestDb>(builder);
        });
        await shop.RequestAsync<BillingDb>(static db => db.GetService<IRelationalDatabaseCreator>().CreateTablesAsync(Ct));
        await shop.SaveAsync(static db => _ = (db.Publish(new OrderPlaced(1)), db.PublishTo("other", new OrderPlaced(2))));
        await shop.RequestAsync<BillingDb>(static db => (db.Publish(new OrderPlaced(3)), db.SaveChangesAsync(Ct)).Item2);
        await shop.RequestAsync<GuestDb>(static db => (db.Publish(new OrderPlaced(4)), db.SaveChangesAsync(Ct)).Item2);

        await shop.WaitForAsync(0);
        Assert.Equal([1, 4], (await Site.IdsAsync()).Order());
        var there = await other.WaitForMessagesAsync("Orders", 2, cancellationToken: Ct);
        Assert.Equal([2, 3], there.Select(static message => message.Read<OrderPlaced>().Id).Order());
        Assert.NotNull(shop.Services.GetKeyedService<RocketMQOutbox<ShopDb>>("other"));
    }

    [Fact]
    public async Task Missing_tables_name_the_remedy_and_the_service_recovers_after_the_migration()
    {
        const string Remedy = "dotnet ef migrations add";
        await using var site = await StartAsync(createsTables: false);
        var shop = await site.StartAsync(Packing(new Script()));
        Assert.Contains(Remedy, (await Assert.ThrowsAsync<DbUpdateException>(() => shop.PublishAsync(null, 1))).Message);
        var health = await shop.HealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains(Remedy, health.Description);
        await Eventually.TrueAsync("the relay's error", () => site.Logs.Contains("for rocketmq, and tries again: the database of ShopDb"));
        var inbox = await Assert.ThrowsAsync<InvalidOperationException>(() => HandleAsync(shop, new Script(), Received(1)));
        Assert.Contains("RocketMQInbox: add a migration", inbox.Message);

        await shop.RequestAsync<ShopDb>(static db => db.Database.EnsureCreatedAsync(Ct));
        await shop.PublishAsync(null, 2);
        await SettleAsync(site, shop);
        Assert.Equal([2], await site.ParcelsAsync());
    }

    protected abstract Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync();

    private protected Task<Site> StartAsync(bool createsTables = true, bool autoCreation = true, int masters = 1) =>
        StartAsync(cluster: new() { AutoCreation = autoCreation, Masters = masters }, createsTables);

    private protected async Task<Site> StartAsync(RocketMQTestServerOptions cluster, bool createsTables = true)
    {
        var useDatabase = await CreateDatabaseAsync();
        var site = new Site(await Site.StartServerAsync(cluster), useDatabase);
        await site.RocketMQ.CreateTopicAsync("Orders", cancellationToken: Ct);
        await using var db = site.Open();
        if (createsTables) await site.CreateTablesAsync();
        // Only a file that EF Core creates gets a write-ahead log. Without one, an insert fails while the relay reads.
        else if (db.Database.IsSqlite()) await db.GetService<IRelationalDatabaseCreator>().CreateAsync(Ct);
        return site;
    }
}
