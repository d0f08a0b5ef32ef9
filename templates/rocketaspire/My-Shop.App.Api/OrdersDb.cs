using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using Microsoft.EntityFrameworkCore;

namespace My_Shop.App.Api;

public sealed class CustomerOrder
{
    [DatabaseGenerated(DatabaseGeneratedOption.None)]
    public int Id { get; init; }

    public required string Item { get; init; }

    public string? TrackingNumber { get; set; }

    /// <summary>How many parcels the worker has reported. More than one means that it has shipped the order twice.</summary>
    public int Parcels { get; set; }

    /// <summary>If two requests cancel the order concurrently, only one of them can save.</summary>
    [ConcurrencyCheck]
    public bool IsCancelled { get; set; }

    public bool IsRecalled { get; set; }

    /// <summary>Each message sets its own column, so the order in which they arrive doesn't matter.</summary>
    public string State => IsRecalled ? "recalled" : IsCancelled ? "cancelled" : TrackingNumber is null ? "accepted" : "shipped";
}

public sealed class OrdersDb(DbContextOptions<OrdersDb> options) : DbContext(options)
{
    public DbSet<CustomerOrder> Orders => Set<CustomerOrder>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
}
