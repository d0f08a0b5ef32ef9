using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.OutboxCrash.Service;

/// <summary>Places this instance's share of the orders, those of each customer in turn. After a restart it continues.</summary>
public sealed class Seller(IServiceScopeFactory scopes, IConfiguration configuration) : BackgroundService
{
    public const int Instances = 3;

    private const int Customers = 12;

    /// <summary>Every eleventh order is saved with its message, and then rolled back.</summary>
    public static bool Commits(int id) => id % 11 != 0;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        Enumerable.Range(0, Customers).Where(customer => customer % Instances == configuration.GetValue<int>("instance"))
            .Select(customer => SellAsync(customer, stoppingToken)));

    private async Task SellAsync(int customer, CancellationToken token)
    {
        var (last, pause) = (configuration.GetValue<int>("last"), configuration.GetValue<int>("pauseMs"));
        for (int? id = null; id is null || id <= last;)
        {
            await using var scope = scopes.CreateAsyncScope();
            var db = scope.ServiceProvider.GetRequiredService<SalesDb>();
            try
            {
                id ??= await db.Sales.Where(sale => sale.Id % Customers == customer).MaxAsync(static sale => (int?)sale.Id, token)
                    + Customers ?? customer;
                if (id > last) return;
                if (Commits(id.Value)) await SaveAsync(db, id.Value, token);
                else await db.Database.CreateExecutionStrategy().ExecuteAsync(() => SaveAndRollBackAsync(db, id.Value, token));
                id += Customers;
            }
            catch (Exception e) when (!token.IsCancellationRequested)
            {
                Console.WriteLine($"order {id} failed: {e.GetBaseException().Message}");
                // The order may be committed: after a lost answer, the strategy's second insert meets the first.
                id = null;
            }

            await Task.Delay(pause, token);
        }
    }

    private static async Task SaveAsync(SalesDb db, int id, CancellationToken token)
    {
        db.Add(new Sale(id));
        db.Publish(new Sold(id), $"customer-{id % Customers}");
        await db.SaveChangesAsync(token);
    }

    private static async Task SaveAndRollBackAsync(SalesDb db, int id, CancellationToken token)
    {
        // The strategy may repeat this.
        db.ChangeTracker.Clear();
        await using var transaction = await db.Database.BeginTransactionAsync(token);
        await SaveAsync(db, id, token);
    }
}
