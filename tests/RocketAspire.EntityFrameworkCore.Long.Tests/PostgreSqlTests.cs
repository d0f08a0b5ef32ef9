using Microsoft.EntityFrameworkCore;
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
}
