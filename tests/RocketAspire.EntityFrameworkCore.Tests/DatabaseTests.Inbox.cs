using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Inbox;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

public abstract partial class DatabaseTests
{
    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    [InlineData(false, false, true)]
    public async Task Each_kind_of_consumer_gives_repeated_messages_one_effect(bool orderly, bool pop, bool batches)
    {
        foreach (var id in (int[])[1, 1, 2, 1, 2]) await Site.RocketMQ.SendAsync(Placed(id) with { ShardingKey = "ann" }, Ct);
        var shop = await Site.StartAsync(builder =>
        {
            builder.Services.AddSingleton(new Script());
            if (batches) builder.AddRocketMQBatchConsumer<ParcelBatchHandler, OrderPlaced>("rocketmq", Configure);
            else builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", Configure);
        });

        await SettleAsync(Site, shop);
        Assert.Equal([1, 2], await Site.ParcelsAsync());
        Assert.Equal(2, (await Site.RocketMQ.GetMessagesAsync("Parcels", Ct)).Count);

        void Configure(RocketMQConsumerSettings consumer)
        {
            (consumer.Group, consumer.Orderly, consumer.Pop) = ("parcels", orderly, pop);
            consumer.UseInbox<ShopDb>();
        }
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("commit", false)]
    [InlineData("rollback", false)]
    public async Task A_handler_without_an_inbox_fails_while_a_transaction_that_it_uses_is_open(string ending, bool fails)
    {
        var script = new Script(async (db, _) =>
        {
            await db.SaveChangesAsync(Ct);
            await db.Database.OpenConnectionAsync(Ct);
            var transaction = await db.Database.GetDbConnection().BeginTransactionAsync(Ct);
            await db.Database.UseTransactionAsync(transaction, Ct);
            if (ending is "commit") await transaction.CommitAsync(Ct);
            if (ending is "rollback") await transaction.RollbackAsync(Ct);
            return ConsumeResult.Success;
        });
        await Site.StartAsync(builder =>
        {
            builder.Services.AddSingleton(script);
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", static one => one.MaxReconsumeTimes = 1);
        });
        await Site.RocketMQ.SendAsync(Placed(1), Ct);

        var dead = await Site.RocketMQ.RunRetriesAsync("Orders", "parcels", cancellationToken: Ct);
        Assert.Equal(fails ? 1 : 0, dead.Count);
        Assert.All(dead, static letter => Assert.Contains("has left a transaction of ShopDb open", letter.DeadLetterReason));
    }

    [Fact]
    public async Task Two_kinds_of_messages_with_one_key_cause_a_warning_and_duplicates_do_not()
    {
        var shop = await Site.StartAsync(static builder =>
        {
            builder.Services.AddSingleton(new Script());
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", "Orders", "placed || paid",
                configureSettings: static consumer => consumer.UseInbox<ShopDb>(static message => message.Keys[0]).Orderly = true);
        });
        foreach (var (tag, key) in ((string, string)[])[("placed", "a"), ("placed", "a"), ("placed", "b"), ("paid", "b")])
            await Site.RocketMQ.SendAsync(Placed(1) with { Tag = tag, Keys = [key], ShardingKey = "ann" }, Ct);

        await SettleAsync(Site, shop);
        var warning = Assert.Single(Site.Logs.Warnings, static line => line.Contains("same inbox key", StringComparison.Ordinal));
        Assert.Contains("Orders (placed) and Orders (paid) have the same inbox key b", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_own_key_counts_for_each_group_and_distinguishes_the_case_of_letters()
    {
        var shop = await Site.StartAsync(static builder =>
        {
            builder.Services.AddSingleton(new Script());
            foreach (var group in (string[])["parcels", "Parcels"])
            {
                builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", group, static consumer =>
                    consumer.UseInbox<ShopDb>(static message => new string('灯', 600) + message.Keys[0]).Orderly = true);
            }
        });
        foreach (var (id, key) in ((int, string)[])[(1, "a"), (2, "A"), (3, "a")])
            await Site.RocketMQ.SendAsync(Placed(id) with { Keys = [key], ShardingKey = "ann" }, Ct);

        await Site.RocketMQ.WaitUntilConsumedAsync("Orders", "Parcels", cancellationToken: Ct);
        await SettleAsync(Site, shop);
        Assert.Equal([1, 1, 2, 2], await Site.ParcelsAsync());
        var inbox = shop.Services.GetRequiredService<RocketMQInbox<ShopDb>>();
        Assert.Equal(2, await inbox.ForgetSinceAsync("parcels", DateTimeOffset.UnixEpoch, Ct));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Two_instances_with_the_same_message_have_one_effect(bool firstCommits)
    {
        var (one, other) = (await Site.StartAsync(Packing(new Script())), await Site.StartAsync(Packing(new Script())));
        var mayEnd = new TaskCompletionSource<ConsumeResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        var (slow, quick) = (new Script((_, _) => mayEnd.Task), new Script());
        var first = HandleAsync(one, slow, Received(1));
        await Eventually.TrueAsync("the first handler", () => slow.Calls == 1);
        Site.Logs.Clear();
        var second = Task.Run(() => HandleAsync(other, quick, Received(1)), Ct);
        // The second call has looked for the key, except on PostgreSQL, where its first statement already waits.
        await using var db = Site.Open();
        await Eventually.TrueAsync("the second call", async () => db.Database.IsNpgsql()
            ? await db.Database.SqlQuery<int>($"select pid from pg_locks where not granted").AnyAsync(Ct)
            : Site.Logs.Contains("RocketMQInbox"));
        mayEnd.SetResult(firstCommits ? ConsumeResult.Success : ConsumeResult.RetryLater);

        await first;
        Assert.Equal(ConsumeResult.Success, await second);
        Assert.Equal(firstCommits ? 0 : 1, quick.Calls);
        Assert.Equal([1], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task A_batch_loses_only_the_messages_that_the_group_knows()
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        await HandleAsync(shop, new Script(), Received(2));
        await HandleAsync(shop, new Script(), Received(1), Received(2), Received(3), Received(1));
        Assert.Equal([1, 2, 3], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task A_handler_that_fails_leaves_no_key_no_change_and_no_message()
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        var script = new Script(static async (db, call) =>
        {
            await db.SaveChangesAsync(Ct);
            return call switch
            {
                1 => ConsumeResult.RetryLater,
                2 => ConsumeResult.DeadLetter,
                3 => throw new FormatException(),
                // The execution strategy would repeat this attempt with the same handler.
                4 => throw new TimeoutException($"{db.Add(new Parcel(0, 9))} stays unsaved"),
                _ => ConsumeResult.Success,
            };
        });
        Assert.Equal(ConsumeResult.RetryLater, await HandleAsync(shop, script, Received(1)));
        Assert.Equal(ConsumeResult.DeadLetter, await HandleAsync(shop, script, Received(1)));
        await Assert.ThrowsAsync<FormatException>(() => HandleAsync(shop, script, Received(1)));
        Assert.Equal(ConsumeResult.RetryLater, await HandleAsync(shop, script, Received(1)));
        Assert.Equal(4, script.Calls);
        Assert.Empty(await Site.ParcelsAsync());

        Assert.Equal(ConsumeResult.Success, await HandleAsync(shop, script, Received(1)));
        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.ParcelsAsync());
        Assert.Single(await Site.RocketMQ.GetMessagesAsync("Parcels", Ct));
    }

    [Fact]
    public async Task A_handler_whose_commit_loses_its_answer_does_not_run_again()
    {
        var (shop, script) = (await Site.StartAsync(Packing(new Script())), new Script());
        Site.Commits.LoseNext();

        Assert.Equal(ConsumeResult.Success, await HandleAsync(shop, script, Received(1)));
        Assert.Equal((true, 1), (Site.Commits.HasFired, script.Calls));
        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.ParcelsAsync());
        Assert.Single(await Site.RocketMQ.GetMessagesAsync("Parcels", Ct));
    }

    [Fact]
    public async Task A_handler_that_rolls_back_or_hides_an_error_of_the_database_is_no_false_success()
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        var rollsBack = new Script(static async (db, _) =>
        {
            await db.Database.RollbackTransactionAsync(Ct);
            return ConsumeResult.Success;
        });
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => HandleAsync(shop, rollsBack, Received(1)));
        Assert.Contains("leave the commit to the inbox", error.Message);
        var hides = new Script(static async (db, _) =>
        {
            await db.SaveChangesAsync(Ct);
            await Record.ExceptionAsync(() => db.Database.ExecuteSqlAsync($"select * from nothing_at_all", Ct));
            return ConsumeResult.Success;
        });

        // Only PostgreSQL ends a transaction after such an error.
        var failure = await Record.ExceptionAsync(() => HandleAsync(shop, hides, Received(1)));
        Assert.Equal(failure is null ? 1 : 0, (await Site.ParcelsAsync()).Count);
    }

    [Theory]
    [InlineData("commit")]
    [InlineData("rollback, save")]
    [InlineData("rollback, synchronous save")]
    public async Task A_handler_that_ends_the_transaction_stores_neither_the_key_nor_an_effect(string steps)
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        var script = new Script(async (db, _) =>
        {
            await (steps == "commit" ? db.Database.CommitTransactionAsync(Ct) : db.Database.RollbackTransactionAsync(Ct));
            if (steps == "rollback, synchronous save") db.SaveChanges();
            else await db.SaveChangesAsync(Ct);
            return ConsumeResult.Success;
        });
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => HandleAsync(shop, script, Received(1)));
        Assert.Contains("leave the commit to the inbox", error.Message);
        Assert.Empty(await Site.ParcelsAsync());

        await HandleAsync(shop, new Script(), Received(1));
        Assert.Equal([1], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task An_inbox_that_late_configuration_switches_on_skips_repeats()
    {
        foreach (var id in (int[])[1, 1]) await Site.RocketMQ.SendAsync(Placed(id), Ct);
        var shop = await Site.StartAsync(static builder =>
        {
            builder.Services.AddSingleton(new Script());
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", consumer =>
            {
                if (builder.Configuration["ConnectionStrings:shop"] is not null) consumer.UseInbox<ShopDb>();
            });
            builder.Configuration["ConnectionStrings:shop"] = "late";
        });

        await SettleAsync(Site, shop);
        Assert.Equal([1], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task A_forgotten_key_takes_effect_again()
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        var inbox = shop.Services.GetRequiredService<RocketMQInbox<ShopDb>>();
        await HandleAsync(shop, new Script(), Received(1), Received(2));

        Assert.False(await inbox.ForgetAsync("others", "order-1", Ct));
        Assert.Equal(0, await inbox.ForgetSinceAsync("parcels", TestClock.Now.AddHours(1), Ct));
        Assert.True(await inbox.ForgetAsync("parcels", "order-1", Ct));
        await HandleAsync(shop, new Script(), Received(1), Received(2));
        Assert.Equal([1, 1, 2], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task Expired_keys_are_removed_in_batches_and_the_others_stay()
    {
        await using var db = Site.Open();
        var nowMs = TestClock.Now.ToUnixTimeMilliseconds();
        db.AddRange(Enumerable.Range(0, InboxKeys.BatchRows + 3).Select(i =>
            new InboxRow { Id = $"{i}", ConsumerGroup = "parcels", MessageKey = "", ExpiresAtMs = i < 2 ? nowMs + 3_600_000 : nowMs }));
        await db.SaveChangesAsync(Ct);

        await Site.StartAsync(Packing(new Script()));
        await Eventually.TrueAsync("the cleanup", async () => await db.Set<InboxRow>().CountAsync(Ct) <= 2);
        Assert.Equal(["0", "1"], (await db.Set<InboxRow>().Select(static row => row.Id).ToListAsync(Ct)).Order());
    }

    private protected static Action<HostApplicationBuilder> Packing(Script script) => builder =>
    {
        builder.Services.AddSingleton(script);
        builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", static consumer => consumer.UseInbox<ShopDb>());
    };

    private protected static RocketMQMessage Placed(int id) =>
        RocketMQMessage.Of("Orders", new OrderPlaced(id)) with { MessageId = $"order-{id}" };

    private protected static RocketMQReceivedMessage Received(int id) => RocketMQReceivedMessage.Create(Placed(id));

    /// <summary>Calls the inbox as a consumer does, at a moment that the test selects.</summary>
    private protected static async Task<ConsumeResult> HandleAsync(IHost host, Script script, params RocketMQReceivedMessage[] messages)
    {
        await using var scope = host.Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        return await host.Services.GetRequiredService<InboxTransaction<ShopDb>>().RunAsync(
            new("parcels", messages, scope.ServiceProvider),
            (call, _) => script.PackAsync(db, call.Messages.Select(static message => message.Read<OrderPlaced>())),
            keyOf: null, TimeSpan.FromDays(1), Ct);
    }

    private static async Task SettleAsync(Site site, IHost shop)
    {
        await shop.WaitForAsync(0);
        await site.RocketMQ.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        await shop.WaitForAsync(0);
    }
}
