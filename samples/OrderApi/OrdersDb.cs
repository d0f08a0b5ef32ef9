using Microsoft.EntityFrameworkCore;

namespace RocketAspire.Samples;

public sealed record Order(string Id, string Customer, long Number, string Item) : INumbered
{
    public bool IsPaid { get; set; }

    public bool IsCancelled { get; set; }
}

/// <summary>The result of one attempt to pay. The request and the checker both try to insert it, and the first one wins.</summary>
public sealed record PaymentDecision(Guid Id, bool Commits)
{
    /// <summary>Whether a broker had to ask for the result.</summary>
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
        // Of two requests that pay or cancel an order at the same time, only one can save.
        orders.Property(order => order.IsPaid).IsConcurrencyToken();
        orders.Property(order => order.IsCancelled).IsConcurrencyToken();
    }
}
