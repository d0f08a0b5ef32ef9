using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

public sealed class SqliteTests : DatabaseTests
{
    private readonly TemporaryFolder _folder = new();

    protected override int DefaultSeeds => 60;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    protected override Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        var connection = $"Data Source={_folder[$"{Guid.NewGuid():N}.db"]};Pooling=False";
        return Task.FromResult<Action<DbContextOptionsBuilder>>(options =>
            options.UseSqlite(connection, static sqlite => sqlite.ExecutionStrategy(static d => new QuickRetries(d))));
    }
}
