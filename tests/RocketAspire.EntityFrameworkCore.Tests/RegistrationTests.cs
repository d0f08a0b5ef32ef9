using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Inbox;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>Mistakes that show without a database and without a cluster.</summary>
public sealed class RegistrationTests
{
    private const string Memory = "Data Source=:memory:";

    public static TheoryData<string> Kinds => ["context", "pool", "factory", "pooled factory"];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Each_registration_of_a_context_gets_the_outbox_and_suits_the_inbox(string kind)
    {
        var builder = Builder();
        builder.AddRocketMQOutbox<ShopDb>("rocketmq");
        _ = kind switch
        {
            "context" => builder.Services.AddDbContext<ShopDb>(UseSqlite),
            "pool" => builder.Services.AddDbContextPool<ShopDb>(UseSqlite),
            "factory" => builder.Services.AddDbContextFactory<ShopDb>(UseSqlite),
            _ => builder.Services.AddPooledDbContextFactory<ShopDb>(UseSqlite),
        };
        using var host = builder.Build();
        using var scope = host.Services.CreateScope();
        Assert.NotEmpty(scope.ServiceProvider.GetRequiredService<ShopDb>().Publish(new OrderPlaced(1)));
        await InboxSetup<ShopDb>.CheckAsync(host.Services);
    }

    [Theory]
    [InlineData("transient", "ServiceLifetime.Scoped")]
    [InlineData("singleton", "ServiceLifetime.Scoped")]
    [InlineData("interface", "AddScoped<IShopDb>")]
    [InlineData("cluster", "a Group of its own")]
    [InlineData("namespace", "a Group of its own")]
    [InlineData("cluster", "a Group of its own", true)]
    [InlineData("transient", "ServiceLifetime.Scoped", true)]
    public async Task An_inbox_that_would_lose_effects_ends_the_start(string mistake, string remedy, bool isForAll = false)
    {
        var builder = Builder();
        builder.Configuration["ConnectionStrings:cluster"] = $"127.0.0.1:{FreePorts.Next()}";
        builder.Services.AddSingleton(new Script()).AddDbContext<ShopDb>(
            UseSqlite, Enum.TryParse<ServiceLifetime>(mistake, ignoreCase: true, out var lifetime) ? lifetime : ServiceLifetime.Scoped);
        if (mistake == "interface") builder.Services.AddScoped<IShopDb, ShopDb>();
        else builder.Services.AddScoped<IShopDb>(static services => services.GetRequiredService<ShopDb>());
        if (isForAll) builder.AddRocketMQInbox<ShopDb>();
        Action<RocketMQConsumerSettings>? inbox = isForAll ? null : static consumer => consumer.UseInbox<ShopDb>();
        builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", inbox);
        builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>(
            mistake == "cluster" ? mistake : "rocketmq", "parcels",
            inbox + (consumer => consumer.Namespace = mistake == "namespace" ? "north" : null));
        using var host = builder.Build();
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Ct));
        Assert.Contains(remedy, error.Message);
    }

    [Fact]
    public void A_repeated_message_with_a_delay_keeps_its_id_and_one_with_another_delay_is_new()
    {
        var builder = Builder();
        var clock = new ManualTimeProvider(TestClock.Now);
        builder.Services.AddSingleton<TimeProvider>(clock).AddDbContext<ShopDb>(UseSqlite);
        builder.AddRocketMQOutbox<ShopDb>("rocketmq");
        using var host = builder.Build();
        using var scope = host.Services.CreateScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();

        var first = Attempt(minutes: 1);
        Assert.Equal(first, Attempt(minutes: 1));
        Assert.NotEqual(first, Attempt(minutes: 2));
        Assert.Equal(2, db.ChangeTracker.Entries().Count());

        string Attempt(int minutes)
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            using var transaction = new TransactionScope();
            return db.Publish(RocketMQMessage.Of("Orders", 1) with { DeliverAfter = TimeSpan.FromMinutes(minutes) });
        }
    }

    [Theory]
    [InlineData("model", "modelBuilder.AddRocketMQTables()")]
    [InlineData("inbox", "modelBuilder.AddRocketMQTables()")]
    [InlineData("service", "AddDbContext")]
    [InlineData("hilo", "UseHiLo")]
    public async Task A_wrong_context_ends_the_start_with_the_remedy(string mistake, string remedy)
    {
        var builder = Builder();
        builder.Services.AddDbContext<BareDb>(UseSqlite).AddDbContext<HiLoDb>(static options => options.UseNpgsql());
        builder.Services.AddDbContext<ShopDb>(UseSqlite).AddSingleton(new Script());
        if (mistake == "model") builder.AddRocketMQOutbox<BareDb>("rocketmq");
        else if (mistake == "service") builder.AddRocketMQOutbox<BillingDb>("rocketmq");
        else if (mistake == "hilo") builder.AddRocketMQOutbox<HiLoDb>("rocketmq");
        else builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", static consumer => consumer.UseInbox<BareDb>());
        using var host = builder.Build();
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Ct));
        Assert.Contains(remedy, error.Message);
    }

    [Fact]
    public void Publish_refuses_what_no_relay_would_send()
    {
        var builder = Builder();
        builder.Services.AddDbContext<ShopDb>(UseSqlite).AddDbContext<BillingDb>(UseSqlite);
        builder.AddRocketMQOutbox<ShopDb>("rocketmq");
        using var host = builder.Build();
        using var scope = host.Services.CreateScope();
        var (db, other) = (scope.ServiceProvider.GetRequiredService<ShopDb>(), scope.ServiceProvider.GetRequiredService<BillingDb>());
        var message = RocketMQMessage.Of("Orders", 1);

        Assert.Contains("AddRocketMQOutbox<BillingDb>", Assert.Throws<InvalidOperationException>(() => other.Publish(message)).Message);
        Assert.Contains("one of rocketmq", Assert.Throws<InvalidOperationException>(() => db.PublishTo("north", message)).Message);
        Assert.Throws<ArgumentException>(() => db.Publish(new Order(1)));
        Assert.Throws<ArgumentException>(() => db.Publish(message with { Topic = "a b" }));
        Assert.Throws<ArgumentException>(() => db.Publish(message with { Body = new byte[5 << 20] }));
        Assert.Throws<ArgumentException>(() => db.Publish(message with { Keys = [new string('k', 40_000)] }));
        Assert.Throws<ArgumentException>(() => db.Publish(message with { Keys = ["a\u0001b"] }));
        Assert.Throws<ArgumentException>(() => db.Publish(message with { WaitUntilStored = false }));
        Assert.Throws<ArgumentException>(() => db.Publish(message with { ShardingKey = "ann" }, "bob"));
        Assert.False(db.ChangeTracker.HasChanges());

        db.Publish(message with { Keys = ["a\0b", "cut\ud83d"], Properties = new Dictionary<string, string> { ["\ud83d"] = "\ud83d" } });
        Assert.True(db.ChangeTracker.HasChanges());
    }

    [Fact]
    public void A_second_outbox_for_a_connection_and_a_second_inbox_are_refused()
    {
        var builder = Builder();
        builder.AddRocketMQOutbox<ShopDb>("rocketmq");
        Assert.Throws<InvalidOperationException>(() => builder.AddRocketMQOutbox<ShopDb>("north"));
        Assert.Throws<InvalidOperationException>(() => builder.AddKeyedRocketMQOutbox<ShopDb>("rocketmq"));
        Assert.Throws<InvalidOperationException>(static () => new RocketMQConsumerSettings().UseInbox<ShopDb>().UseInbox<BillingDb>());
        Assert.Throws<InvalidOperationException>(static () => new RocketMQConsumerSettings().UseInbox<ShopDb>().WithoutInbox());
        Assert.Throws<InvalidOperationException>(static () => new RocketMQConsumerSettings().WithoutInbox().UseInbox<ShopDb>());
        builder.AddRocketMQInbox<ShopDb>();
        builder.Services.AddRocketMQInbox<ShopDb>();
        Assert.Throws<InvalidOperationException>(() => builder.AddRocketMQInbox<ShopDb>(TimeSpan.FromDays(30)));
        Assert.Contains("UseInbox", Assert.Throws<InvalidOperationException>(() => builder.AddRocketMQInbox<BillingDb>()).Message);
    }

    /// <summary>So that a new member of the message can't get lost in the outbox.</summary>
    [Fact]
    public void The_outbox_knows_each_member_of_a_message() => Assert.Equal(
        "Body DelayLevel DeliverAfter DeliverAt Flag Keys LiteTopic MessageId Priority Properties ShardingKey Tag Topic WaitUntilStored",
        string.Join(' ', typeof(RocketMQMessage).GetProperties().Select(static property => property.Name).Order(StringComparer.Ordinal)));

    private static void UseSqlite(DbContextOptionsBuilder options) => options.UseSqlite(Memory);

    private static HostApplicationBuilder Builder()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:rocketmq"] = $"127.0.0.1:{FreePorts.Next()}";
        return builder;
    }

    private sealed class BareDb(DbContextOptions<BareDb> options) : DbContext(options);

    private sealed class HiLoDb(DbContextOptions<HiLoDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseHiLo().AddRocketMQTables();
    }
}
