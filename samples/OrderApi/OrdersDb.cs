using Microsoft.EntityFrameworkCore;

namespace RocketAspire.Samples;

public sealed record Order(string Id, string Customer, long Number, string Item) : INumbered
{
    public bool IsPaid { get; set; }

    public bool IsCancelled { get; set; }
}

/// <summary>The outcome of one payment attempt. The request and the transaction checker both try to insert it; the first wins.</summary>
public sealed record PaymentDecision(Guid Id, bool Commits)
{
    /// <summary>Whether a broker had to call the transaction checker to get the outcome.</summary>
    public bool WasAsked { get; set; }
}

public sealed class OrdersDb(DbContextOptions<OrdersDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<PaymentDecision> Decisions => Set<PaymentDecision>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddRocketMQTables();
        var orders = modelBuilder.Entity<Order>();
        orders.HasIndex(order => new { order.Customer, order.Number }).IsUnique();
        // If two requests pay or cancel the same order concurrently, only one of them can save.
        orders.Property(order => order.IsPaid).IsConcurrencyToken();
        orders.Property(order => order.IsCancelled).IsConcurrencyToken();
    }
}
