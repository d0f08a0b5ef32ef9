using Microsoft.EntityFrameworkCore;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests.Support;

/// <summary>The base of tests for rules that don't depend on the database.</summary>
public abstract class SqliteSite : IAsyncLifetime
{
    private protected TemporaryFolder Folder { get; } = new();

    private protected Site Site { get; private set; } = null!;

    public virtual async ValueTask InitializeAsync()
    {
        var server = await Site.StartServerAsync();
        Site = new(server, options => options.UseSqlite($"Data Source={Folder["shop.db"]};Pooling=False"));
        await server.CreateTopicAsync("Orders", cancellationToken: Ct);
        await Site.CreateTablesAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Site.DisposeAsync();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
