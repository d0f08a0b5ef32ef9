using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests;

public sealed partial class PostgreSqlTests(PostgreSqlServer server) : DatabaseServerTests, IClassFixture<PostgreSqlServer>
{
    protected override async Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        // Idle connections of earlier tests would use up those of the server.
        var connection = await server.CreateDatabaseAsync() + ";Connection Idle Lifetime=1;Connection Pruning Interval=1";
        return options => options.UseNpgsql(connection, static npgsql => npgsql.EnableRetryOnFailure());
    }

    [Fact]
    public async Task The_relay_and_a_transaction_share_a_pool_of_one_connection()
    {
        await using var db = Site.Open();
        var pool = db.Database.GetConnectionString() + ";Maximum Pool Size=1;Password=unused";
        var shop = await Site.StartAsync(builder => builder.Services.ConfigureDbContext<ShopDb>(options => options.UseNpgsql(pool)));
        await Eventually.TrueAsync("the relay's mark", () => db.Set<OutboxLeaseRow>().AnyAsync(Ct));

        await shop.RetryAsync(async own =>
        {
            await using var transaction = await own.Database.BeginTransactionAsync();
            own.Publish(new OrderPlaced(1));
            await own.SaveChangesAsync();
            await transaction.CommitAsync();
        });

        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }
}
