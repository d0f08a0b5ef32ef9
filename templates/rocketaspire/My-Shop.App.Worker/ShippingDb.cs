using Microsoft.EntityFrameworkCore;

namespace My_Shop.App.Worker;

public sealed class Parcel
{
    public int Id { get; init; }

    public int OrderId { get; init; }

    public bool IsRecalled { get; set; }
}

public sealed class ShippingDb(DbContextOptions<ShippingDb> options) : DbContext(options)
{
    public DbSet<Parcel> Parcels => Set<Parcel>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddRocketMQTables();
        modelBuilder.Entity<Parcel>().HasIndex(parcel => parcel.OrderId);
    }
}
