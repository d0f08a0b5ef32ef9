using Microsoft.EntityFrameworkCore;

namespace RocketAspire.OutboxCrash.Service;

/// <summary>No constraint protects parcels and notices, so a second effect shows as a second row.</summary>
public sealed class SalesDb(DbContextOptions<SalesDb> options) : DbContext(options)
{
    public DbSet<Sale> Sales => Set<Sale>();

    public DbSet<Packing> Packings => Set<Packing>();

    public DbSet<Notice> Notices => Set<Notice>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Sale>().Property(static sale => sale.Id).ValueGeneratedNever();
        modelBuilder.AddRocketMQTables();
    }
}

public sealed record Sale(int Id);

public sealed record Packing(long Id, int SaleId);

public sealed record Notice(long Id, int SaleId);
