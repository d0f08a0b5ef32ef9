using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>Which handlers get the service's inbox, and that a handler's work is saved or its delivery fails.</summary>
public sealed class HandlerTests : SqliteSite
{
    private static readonly Dictionary<string, Func<ShopDb, Task>> Endings = new()
    {
        ["save"] = static db => db.SaveChangesAsync(),
        ["unaccepted save"] = static db => db.SaveChangesAsync(acceptAllChangesOnSuccess: false),
        ["clear"] = static db => Task.Run(db.ChangeTracker.Clear),
        ["violated key"] = static db => FailToSaveAsync(db.Add(new Order(7)).Context),
        ["conflict"] = static db => FailToSaveAsync(db.Remove(new Order(8)).Context),
        ["rollback"] = static async db =>
        {
            await db.SaveChangesAsync();
            await using var transaction = await db.Database.BeginTransactionAsync();
            db.Publish(new ParcelPacked(2));
            await transaction.RollbackAsync();
        },
        ["nothing"] = static _ => Task.CompletedTask,
        ["message after the save"] = static async db =>
        {
            await db.SaveChangesAsync();
            db.Publish(new ParcelPacked(2));
        },
        ["change after a failure"] = static async db =>
        {
            await FailToSaveAsync(db.Add(new Order(7)).Context);
            db.Add(new Order(9));
        },
        ["change after a cancellation"] = static async db =>
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => db.SaveChangesAsync(new CancellationToken(canceled: true)));
            db.Add(new Order(9));
        },
        ["shared transaction"] = static async db =>
        {
            await db.SaveChangesAsync();
            await db.Database.OpenConnectionAsync();
            await using var transaction = await db.Database.GetDbConnection().BeginTransactionAsync();
            await db.Database.UseTransactionAsync(transaction);
            db.Publish(new ParcelPacked(2));
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        },
        ["no commit"] = static async db =>
        {
            await db.SaveChangesAsync();
            await db.Database.BeginTransactionAsync();
            await db.Orders.ExecuteDeleteAsync();
        },
    };

    [Fact]
    public async Task The_inbox_of_a_service_covers_earlier_and_later_handlers_and_yields_to_their_own()
    {
        await Site.StartAsync(static builder =>
        {
            builder.Services.AddSingleton(new Script());
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "before");
            builder.AddRocketMQInbox<ShopDb>();
            builder.AddRocketMQBatchConsumer<ParcelBatchHandler, OrderPlaced>("rocketmq", "batches");
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "own", static one => one.UseInbox<ShopDb>(_ => "key"));
        });
        await SendAsync(1, 1);

        foreach (var group in (string[])["before", "batches", "own"])
            await Site.RocketMQ.WaitUntilConsumedAsync("Orders", group, cancellationToken: Ct);
        Assert.Equal([1, 1, 1], await Site.ParcelsAsync());
        Assert.Equal(["batches order-1 in Orders (placed)", "before order-1 in Orders (placed)", "own key"], await KeysAsync());
    }

    [Theory]
    [InlineData("declines")]
    [InlineData("broadcasts")]
    [InlineData("broadcasts by its options")]
    public async Task A_handler_that_declines_or_broadcasts_gets_no_inbox(string kind)
    {
        await SendAsync(1, 1);
        await Site.StartAsync(builder =>
        {
            builder.Services.AddSingleton(Then(Endings["save"])).AddRocketMQInbox<ShopDb>();
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>(
                "rocketmq", "parcels",
                consumer =>
                {
                    (consumer.ConsumeFromWhere, consumer.Broadcasting) = (ConsumeFromWhere.FirstOffset, kind == "broadcasts");
                    if (kind == "declines") consumer.WithoutInbox();
                },
                (_, options) => kind == "broadcasts by its options" ? options with { MessageModel = MessageModel.Broadcasting } : options);
        });

        await Eventually.TrueAsync("both parcels", async () => await Site.ParcelsAsync() is [1, 1]);
        Assert.Empty(await KeysAsync());
    }

    [Fact]
    public async Task A_handler_without_an_inbox_fails_for_changes_that_it_has_not_tried_to_save()
    {
        await using var db = Site.Open();
        await db.InsertOrderAsync(7);
        var ending = "";
        await StartAsync(Then(context => Endings[ending](context)));
        List<string> failed = [];

        foreach (var (index, name) in Endings.Keys.Index())
        {
            ending = name;
            await SendAsync(index + 1);
            var dead = await Site.RocketMQ.RunRetriesAsync("Orders", "parcels", cancellationToken: Ct);
            failed.AddRange(dead.Where(letter => letter.Read<OrderPlaced>().Id == index + 1).Select(_ => name));
            Assert.All(dead, static letter => Assert.Contains("AddRocketMQInbox<ShopDb>()", letter.DeadLetterReason));
        }

        Assert.Equal(["nothing", "message after the save", "change after a failure", "change after a cancellation", "no commit"], failed);
    }

    [Fact]
    public async Task A_replayed_dead_letter_has_no_second_effect_in_another_group_and_each_of_its_deaths_is_handled()
    {
        await Site.StartAsync(static builder =>
        {
            builder.Services.AddSingleton(new Script()).AddRocketMQInbox<ShopDb>();
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels");
            builder.AddRocketMQConsumer<Rejecter>("rocketmq", group: "billing", topic: "Orders");
        });
        await SendAsync(1);
        var letter = Assert.Single(await Site.RocketMQ.RunRetriesAsync("Orders", "billing", cancellationToken: Ct));
        await Site.RocketMQ.SendAsync(letter.ToMessage(), Ct);
        await Site.RocketMQ.WaitForMessagesAsync("%DLQ%billing", 2, cancellationToken: Ct);
        await Site.RocketMQ.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        Assert.Equal([1], await Site.ParcelsAsync());

        await Site.StartAsync(static builder =>
        {
            builder.Services.AddRocketMQInbox<ShopDb>();
            builder.AddRocketMQConsumer<Reviewer>("rocketmq", group: "review", topic: "%DLQ%billing");
        });
        await Site.RocketMQ.WaitUntilConsumedAsync("%DLQ%billing", "review", cancellationToken: Ct);
        Assert.Equal(2, (await KeysAsync()).Count(static key => key.StartsWith("review order-1", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_dead_letter_that_is_retried_after_its_commit_has_one_effect()
    {
        await Site.StartAsync(static builder => builder.AddRocketMQConsumer<Rejecter>("rocketmq", group: "billing", topic: "Orders"));
        await SendAsync(1);
        await Site.RocketMQ.WaitForMessagesAsync("%DLQ%billing", 1, cancellationToken: Ct);
        var deliveries = 0;
        await Site.StartAsync(builder =>
        {
            builder.Services.AddSingleton(new Script()).AddRocketMQInbox<ShopDb>();
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>(
                "rocketmq", "review", "%DLQ%billing", "*", configureSettings: one => one.Use(async (call, next, token) =>
                {
                    var result = await next(call, token);
                    return Interlocked.Increment(ref deliveries) == 1 ? ConsumeResult.RetryLater : result;
                }));
        });

        Assert.Empty(await Site.RocketMQ.RunRetriesAsync("%DLQ%billing", "review", cancellationToken: Ct));
        Assert.Equal(2, deliveries);
        Assert.Equal([1], await Site.ParcelsAsync());
    }

    [Fact]
    public async Task Unsaved_changes_fail_a_delivery_after_many_right_ones()
    {
        await StartAsync(new Script(static (db, call) =>
        {
            if (call <= 120) db.ChangeTracker.Clear();
            return Task.FromResult(ConsumeResult.Success);
        }));
        await SendAsync([.. Enumerable.Range(1, 121)]);

        Assert.Single(await Site.RocketMQ.RunRetriesAsync("Orders", "parcels", cancellationToken: Ct));
    }

    [Fact]
    public async Task An_inbox_does_not_commit_while_a_second_context_has_unsaved_changes()
    {
        await using var billing = new BillingDb(Site.OptionsOf<BillingDb>());
        await billing.GetService<IRelationalDatabaseCreator>().CreateTablesAsync(Ct);
        await Site.StartAsync(builder =>
        {
            Site.AddContext<BillingDb>(builder);
            builder.Services.AddSingleton(new Script()).AddRocketMQInbox<BillingDb>();
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", static one => one.MaxReconsumeTimes = 1);
        });
        await SendAsync(1);

        var dead = await Site.RocketMQ.RunRetriesAsync("Orders", "parcels", cancellationToken: Ct);
        Assert.Contains("unsaved changes in ShopDb", Assert.Single(dead).DeadLetterReason);
        Assert.Empty(await billing.Set<InboxRow>().ToListAsync(Ct));
    }

    private static Task<DbUpdateException> FailToSaveAsync(DbContext db) =>
        Assert.ThrowsAnyAsync<DbUpdateException>(() => db.SaveChangesAsync());

    private static Script Then(Func<ShopDb, Task> ending) => new(async (db, _) =>
    {
        await ending(db);
        return ConsumeResult.Success;
    });

    private Task<IHost> StartAsync(Script script) => Site.StartAsync(builder =>
    {
        builder.Services.AddSingleton(script);
        builder.Services.AddDbContext<BillingDb>(static _ => throw new InvalidOperationException("only a request has a tenant"));
        builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", static one => one.MaxReconsumeTimes = 1);
    });

    private async Task SendAsync(params int[] ids)
    {
        foreach (var id in ids)
            await Site.RocketMQ.SendAsync(RocketMQMessage.Of("Orders", new OrderPlaced(id)) with { MessageId = $"order-{id}" }, Ct);
    }

    private async Task<List<string>> KeysAsync()
    {
        await using var db = Site.Open();
        return [.. (await db.Set<InboxRow>().ToListAsync(Ct)).Select(static row => $"{row.ConsumerGroup} {row.MessageKey}").Order()];
    }

    private sealed class Rejecter : IRocketMQMessageHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            new(ConsumeResult.DeadLetter);
    }

    private sealed class Reviewer : IRocketMQMessageHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            new(ConsumeResult.Success);
    }
}
