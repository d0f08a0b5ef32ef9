using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>Today's outbox and inbox use a SQLite database that the release created, without a migration.</summary>
public sealed class OutboxDatabaseTests : TemporaryFolderCase
{
    internal const string Name = "outbox";
    internal const string Text = "saved by the release";

    public static TheoryData<string> OldestAndNewest => [Releases.Fourth, Releases.All[^1]];

    [Theory]
    [MemberData(nameof(OldestAndNewest))]
    public async Task The_tables_need_no_migration(string release)
    {
        await ReleasedStore.ExtractAsync(release, Name, Folder["released"]);
        Directory.CreateDirectory(Folder["today"]);
        using var released = Shop(Folder["released"]);
        using var today = Shop(Folder["today"]);
        await Context(today).Database.EnsureCreatedAsync(Ct);

        var schema = await SchemaAsync(released);

        Assert.Contains(schema, static statement => statement.Contains("RocketMQInbox", StringComparison.Ordinal));
        Assert.Equal(schema, await SchemaAsync(today));
    }

    [Theory]
    [MemberData(nameof(OldestAndNewest))]
    public async Task The_relay_sends_the_message_that_the_release_saved(string release)
    {
        await ReleasedStore.ExtractAsync(release, Name, Folder["released"]);
        await using var cluster = new InProcessNodes("single", Folder["cluster"], Contents.Settings);
        await cluster.StartAsync();
        var master = new BrokerReader(cluster.Connection, Assert.Single(await cluster.MastersAsync()));
        using var shop = Shop(Folder["released"], cluster.Topology.NameServerList);

        await shop.StartAsync(Ct);
        await Eventually.TrueAsync("the outbox is empty", async () => await WaitingAsync(shop) == 0);
        await shop.StopAsync(Ct);

        var records = await master.PullAsync(Contents.Orders, 0);
        for (var queue = 1; queue < 4; queue++) records = [.. records, .. await master.PullAsync(Contents.Orders, queue)];
        Assert.Equal([Text], records.Select(static record => record.Text).Distinct());
        Assert.Contains("paid", Encoding.UTF8.GetString(Convert.FromHexString(records[0].Hex)), StringComparison.Ordinal);
    }

    /// <param name="nameServers">Only a host that starts connects to them.</param>
    internal static IHost Shop(string folder, string? nameServers = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:rocketmq"] = nameServers ?? $"127.0.0.1:{FreePorts.Next()}";
        // A pooled connection would keep the file open.
        builder.Services.AddDbContext<ShopDb>(options => options.UseSqlite($"Data Source={Path.Combine(folder, "shop.db")};Pooling=false"));
        builder.AddRocketMQOutbox<ShopDb>("rocketmq");
        return builder.Build();
    }

    internal static ShopDb Context(IHost shop) => shop.Services.GetRequiredService<ShopDb>();

    private static Task<List<string>> SchemaAsync(IHost shop) => Context(shop).Database
        .SqlQuery<string>($"SELECT replace(sql, char(13), '') AS Value FROM sqlite_master WHERE sql IS NOT NULL ORDER BY name")
        .ToListAsync(Ct);

    internal static Task<int> WaitingAsync(IHost shop) =>
        Context(shop).Database.SqlQuery<int>($"SELECT count(*) AS Value FROM RocketMQOutbox").SingleAsync(Ct);

    internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
    }
}
