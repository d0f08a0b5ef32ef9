using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

public sealed class SqliteTests : DatabaseTests, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    protected override int DefaultSeeds => 60;

    public void Dispose() => _folder.Dispose();

    protected override Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        var connection = $"Data Source={_folder[$"{Guid.NewGuid():N}.db"]};Pooling=False";
        return Task.FromResult<Action<DbContextOptionsBuilder>>(options =>
            options.UseSqlite(connection, static sqlite => sqlite.ExecutionStrategy(static d => new QuickRetries(d))));
    }
}
