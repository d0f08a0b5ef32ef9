using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Long.Tests;

public sealed class MariaDbTests(MariaDbServer server) : DatabaseServerTests, IClassFixture<MariaDbServer>
{
    /// <summary>The statement ends the transaction as a deadlock does, without the knowledge of EF.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_save_follows_a_rollback_by_the_server(bool handlerSaves)
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        var script = new Script(async (db, _) =>
        {
            await db.Database.ExecuteSqlAsync($"ROLLBACK", Ct);
            if (handlerSaves) await db.SaveChangesAsync(Ct);
            return ConsumeResult.Success;
        });

        await Assert.ThrowsAsync<InvalidOperationException>(() => HandleAsync(shop, script, Received(1)));
        Assert.Empty(await Site.ParcelsAsync());
    }

    protected override async Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        var connection = await server.CreateDatabaseAsync();
        await MySqlConnector.MySqlConnection.ClearAllPoolsAsync();
        var version = await ServerVersion.AutoDetectAsync(connection);
        return options => options.UseMySql(connection, version, static mysql => mysql.EnableRetryOnFailure());
    }
}
