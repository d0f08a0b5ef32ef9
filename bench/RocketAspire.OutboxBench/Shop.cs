using Microsoft.EntityFrameworkCore;

namespace RocketAspire.OutboxBench;

internal sealed record Order(Guid Id, int Round, string Customer);

internal sealed record Parcel(Guid Id, Guid OrderId);

/// <summary>Its key comes from the database, like that of a row in the outbox.</summary>
internal sealed record PlainRow(long Id, long Number);

/// <summary>Public, like all that the code which Wolverine generates for a handler uses.</summary>
public sealed record OrderPlaced(Guid OrderId, string Customer);

public class ShopDb(DbContextOptions options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Order>().ToTable("orders");
        modelBuilder.Entity<Parcel>().ToTable("parcels");
        modelBuilder.Entity<PlainRow>();
    }
}

internal sealed class OutboxDb(DbContextOptions<OutboxDb> options) : ShopDb(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        base.OnModelCreating(modelBuilder);
        modelBuilder.AddRocketMQTables();
    }
}
