using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

[Trait("Run", "Medium")]
public sealed class SqliteTests : DatabaseTests, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    protected override Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        var connection = $"Data Source={_folder[$"{Guid.NewGuid():N}.db"]};Pooling=False";
        return Task.FromResult<Action<DbContextOptionsBuilder>>(options =>
            options.UseSqlite(connection, static sqlite => sqlite.ExecutionStrategy(static d => new QuickRetries(d))));
    }
}

[Trait("Run", "Long")]
public sealed class PostgreSqlTests(PostgreSqlServer server) : DatabaseServerTests, IClassFixture<PostgreSqlServer>
{
    protected override async Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        // Idle connections of earlier tests would use up those of the server.
        var connection = await server.CreateDatabaseAsync() + ";Connection Idle Lifetime=1;Connection Pruning Interval=1";
        return options => options.UseNpgsql(connection, static npgsql => npgsql.EnableRetryOnFailure());
    }
}

[Trait("Run", "Long")]
[Trait("Run", "Full")]
public sealed class MariaDbTests(MariaDbServer server) : DatabaseServerTests, IClassFixture<MariaDbServer>
{
    /// <summary>The statement ends the transaction as a deadlock does, without the knowledge of EF.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_save_follows_a_rollback_by_the_server(bool handlerSaves)
    {
        await using var site = await StartAsync();
        var shop = await site.StartAsync(Packing(new Script()));
        var script = new Script(async (db, _) =>
        {
            await db.Database.ExecuteSqlAsync($"ROLLBACK", Ct);
            if (handlerSaves) await db.SaveChangesAsync(Ct);
            return ConsumeResult.Success;
        });

        await Assert.ThrowsAsync<InvalidOperationException>(() => HandleAsync(shop, script, Received(1)));
        Assert.Empty(await site.ParcelsAsync());
    }

    protected override async Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        var connection = await server.CreateDatabaseAsync();
        await MySqlConnector.MySqlConnection.ClearAllPoolsAsync();
        var version = await ServerVersion.AutoDetectAsync(connection);
        return options => options.UseMySql(connection, version, static mysql => mysql.EnableRetryOnFailure());
    }
}
