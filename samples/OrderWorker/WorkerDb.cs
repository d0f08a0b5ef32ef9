using Microsoft.EntityFrameworkCore;

namespace RocketAspire.Samples;

// These tables need no unique key against duplicate messages, because the inbox skips duplicates.

/// <param name="IsOutOfOrder">Whether a later order arrived first, because a broker failure moved the customer to another queue.</param>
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
