using Microsoft.EntityFrameworkCore;

namespace RocketAspire.Samples;

public sealed record Notice(long Id, string Customer, long Number) : INumbered;

public sealed class NoticesDb(DbContextOptions<NoticesDb> options) : DbContext(options)
{
    public DbSet<Notice> Notices => Set<Notice>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
}
