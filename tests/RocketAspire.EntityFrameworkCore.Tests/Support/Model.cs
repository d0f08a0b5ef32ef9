using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.EntityFrameworkCore.Tests.Support;

public interface IShopDb;

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options), IShopDb
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Parcel> Parcels => Set<Parcel>();

    /// <summary>Such a convention must not shorten the columns of the outbox.</summary>
    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder) =>
        configurationBuilder.Properties<string>().HaveMaxLength(20);

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Order>().Property(static order => order.Id).ValueGeneratedNever();
        modelBuilder.AddRocketMQTables();
    }
}

/// <summary>Has tables of its own in the database of <see cref="ShopDb"/>.</summary>
public sealed class BillingDb(DbContextOptions<BillingDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables("Billing");
}

/// <summary>Uses the tables of <see cref="ShopDb"/>.</summary>
public sealed class GuestDb(DbContextOptions<GuestDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables(excludeFromMigrations: true);
}

public sealed record Order(int Id);

public sealed record Parcel(long Id, int OrderId);

[RocketMQTopic("Orders", "placed")]
public sealed record OrderPlaced(int Id);

[RocketMQTopic("Parcels")]
public sealed record ParcelPacked(int OrderId);

/// <summary>What the handlers do after they have added their parcels.</summary>
public sealed class Script(Func<ShopDb, int, Task<ConsumeResult>>? then = null)
{
    private int _calls;

    public int Calls => Volatile.Read(ref _calls);

    public async ValueTask<ConsumeResult> PackAsync(ShopDb db, IEnumerable<OrderPlaced> orders)
    {
        foreach (var order in orders)
        {
            db.Parcels.Add(new Parcel(0, order.Id));
            db.Publish(new ParcelPacked(order.Id));
        }

        var call = Interlocked.Increment(ref _calls);
        return then is null ? ConsumeResult.Success : await then(db, call);
    }
}

public sealed class ParcelHandler(ShopDb db, Script script) : IRocketMQMessageHandler<OrderPlaced>
{
    public ValueTask<ConsumeResult> HandleAsync(
        OrderPlaced payload, RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
        script.PackAsync(db, [payload]);
}

public sealed class ParcelBatchHandler(ShopDb db, Script script) : IRocketMQBatchHandler<OrderPlaced>
{
    public ValueTask<ConsumeResult> HandleAsync(
        IReadOnlyList<OrderPlaced> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken) =>
        script.PackAsync(db, payloads);
}
