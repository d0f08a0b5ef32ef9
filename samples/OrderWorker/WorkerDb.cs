using Microsoft.EntityFrameworkCore;

namespace RocketAspire.Samples;

// No unique key protects these tables from a repeated message: that is the job of the inbox.

/// <param name="IsOutOfOrder">A later order of the customer came first, because a broker failed and the customer's queue changed.</param>
public sealed record Parcel(long Id, string OrderId, string Customer, long Number, bool IsOutOfOrder) : INumbered;

public sealed record Cancellation(long Id, string OrderId);

public sealed record Payment(long Id, string OrderId);

public sealed class WorkerDb(DbContextOptions<WorkerDb> options) : DbContext(options)
{
    public DbSet<Parcel> Parcels => Set<Parcel>();

    public DbSet<Cancellation> Cancellations => Set<Cancellation>();

    public DbSet<Payment> Payments => Set<Payment>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddRocketMQTables();
        modelBuilder.Entity<Parcel>().HasIndex(parcel => new { parcel.Customer, parcel.Number });
    }
}
