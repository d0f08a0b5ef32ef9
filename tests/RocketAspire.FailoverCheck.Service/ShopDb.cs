using Microsoft.EntityFrameworkCore;

namespace RocketAspire.FailoverCheck.Service;

internal sealed record Order(int Id);

internal sealed record Parcel(long Id, int OrderId);

internal sealed record Notice(long Id, int OrderId);

internal sealed record HandledKey(string Id);

/// <summary>A message that waits for <see cref="Relay"/>.</summary>
internal sealed record Outgoing(string Id, int OrderId, long LeasedUntilMs);

/// <summary>The worker writes a parcel, and its follow-up event becomes a notice.</summary>
internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Parcel> Parcels => Set<Parcel>();

    public DbSet<Notice> Notices => Set<Notice>();

    public DbSet<HandledKey> HandledKeys => Set<HandledKey>();

    public DbSet<Outgoing> Outgoing => Set<Outgoing>();

    /// <summary>Adds a parcel together with its key. False when the key is known.</summary>
    public async Task<bool> TryAddParcelAsync(int id, string key, CancellationToken token)
    {
        if (await HandledKeys.AnyAsync(known => known.Id == key, token)) return false;
        HandledKeys.Add(new(key));
        Parcels.Add(new(0, id));
        return true;
    }

    public Task AddParcelOnceAsync(int id, CancellationToken token) => Database.ExecuteSqlAsync(
        $"INSERT INTO Parcels (OrderId) SELECT {id} WHERE NOT EXISTS (SELECT 1 FROM Parcels WHERE OrderId = {id})", token);

    public Task AddNoticeOnceAsync(int id, CancellationToken token) => Database.ExecuteSqlAsync(
        $"INSERT INTO Notices (OrderId) SELECT {id} WHERE NOT EXISTS (SELECT 1 FROM Notices WHERE OrderId = {id})", token);

    /// <summary>The parcels of an order whose customer has got a notice.</summary>
    public Task<int> CountAsync(int id, CancellationToken token) =>
        Parcels.CountAsync(parcel => parcel.OrderId == id && Notices.Any(notice => notice.OrderId == id), token);

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
}
