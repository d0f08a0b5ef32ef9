using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.EntityFrameworkCore.Tests.Support;

/// <summary>Gives all entity types a filter and required audit columns, uses proxies, and saves only for a signed-in user.</summary>
public sealed class TenantDb(DbContextOptions<TenantDb> options) : DbContext(options)
{
    public string? User { get; set; }

    public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default) =>
        User is null
            ? throw new UnauthorizedAccessException("no user is signed in")
            : base.SaveChangesAsync(acceptAllChangesOnSuccess, cancellationToken);

    // EF Core throws when a process caches more than 20 configurations, and proxies would double those of each database.
    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.UseChangeTrackingProxies().EnableServiceProviderCaching(false);

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddRocketMQTables();
        foreach (var type in modelBuilder.Model.GetEntityTypes().Select(static entity => entity.ClrType).ToList())
        {
            var entity = modelBuilder.Entity(type);
            entity.HasQueryFilter(Expression.Lambda(Expression.Constant(false), Expression.Parameter(type)));
            entity.Property<string>("CreatedBy").IsRequired();
            entity.Property<DateTime>("CreatedAt");
            entity.Property<int>("Revision").HasDefaultValue(1);
        }
    }
}

public sealed class TenantHandler(TenantDb db) : IRocketMQMessageHandler<OrderPlaced>
{
    public ValueTask<ConsumeResult> HandleAsync(OrderPlaced payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        db.User = "ann";
        db.Publish(new ParcelPacked(payload.Id));
        return new(ConsumeResult.Success);
    }
}
