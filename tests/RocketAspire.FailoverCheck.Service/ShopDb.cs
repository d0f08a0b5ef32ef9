using Microsoft.EntityFrameworkCore;

namespace RocketAspire.FailoverCheck.Service;

internal sealed record Order(int Id);

internal sealed record Parcel(long Id, int OrderId);

internal sealed record Notice(long Id, int OrderId);

/// <summary>The worker writes a parcel, and its follow-up event becomes a notice.</summary>
internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Parcel> Parcels => Set<Parcel>();

    public DbSet<Notice> Notices => Set<Notice>();

    public Task AddParcelOnceAsync(int id, CancellationToken token) => Database.ExecuteSqlAsync(
        $"INSERT INTO Parcels (OrderId) SELECT {id} WHERE NOT EXISTS (SELECT 1 FROM Parcels WHERE OrderId = {id})", token);

    public Task AddNoticeOnceAsync(int id, CancellationToken token) => Database.ExecuteSqlAsync(
        $"INSERT INTO Notices (OrderId) SELECT {id} WHERE NOT EXISTS (SELECT 1 FROM Notices WHERE OrderId = {id})", token);

    /// <summary>The parcels of an order whose customer has got a notice.</summary>
    public Task<int> CountAsync(int id, CancellationToken token) =>
        Parcels.CountAsync(parcel => parcel.OrderId == id && Notices.Any(notice => notice.OrderId == id), token);

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
}
