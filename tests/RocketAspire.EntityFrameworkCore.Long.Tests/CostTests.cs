using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Long.Tests;

/// <summary>Counts allocated bytes, which a busy machine doesn't change. Each question to the change tracker allocates.</summary>
public sealed class CostTests
{
    private const int Rounds = 2000;

    private static readonly Dictionary<string, Action<ShopDb, int>> AfterPublish = new()
    {
        ["save"] = static (db, _) => db.SaveChanges(),
        ["save and clear"] = static (db, id) =>
        {
            db.Add(new Order(id));
            db.SaveChanges();
            db.ChangeTracker.Clear();
        },
        ["statement"] = static (db, _) => db.Parcels.ExecuteDelete(),
        ["savepoint"] = static (db, id) =>
        {
            var transaction = db.Database.CurrentTransaction!;
            transaction.CreateSavepoint("item");
            db.Publish(new OrderPlaced(-id));
            transaction.RollbackToSavepoint("item");
            transaction.ReleaseSavepoint("item");
        },
    };

    public static TheoryData<string> Loops => [.. AfterPublish.Keys];

    [Theory]
    [MemberData(nameof(Loops))]
    public async Task The_late_rounds_of_a_loop_cost_what_the_early_ones_cost(string loop)
    {
        var token = TestContext.Current.CancellationToken;
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync(token);
        await using var site = new Site(await Site.StartServerAsync(), one => one.UseSqlite(connection));
        var shop = await site.StartAsync(outbox: static outbox => outbox.DisableRelay = true);

        var bytes = Run(shop, AfterPublish[loop]);

        // The medians leave out the rounds in which a list grows.
        Assert.InRange(bytes[^101..].Order().ElementAt(50), 0, bytes[100..201].Order().ElementAt(50) * 1.2);
        Assert.Equal(Rounds, (await shop.Outbox().GetStatusAsync(token)).Pending);
    }

    private static List<long> Run(IHost shop, Action<ShopDb, int> afterPublish)
    {
        using var request = shop.Services.CreateScope();
        var db = request.ServiceProvider.GetRequiredService<ShopDb>();
        db.Database.EnsureCreated();
        db.Database.BeginTransaction();
        List<long> bytes = [];
        for (var id = 1; id <= Rounds; id++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            db.Publish(new OrderPlaced(id));
            afterPublish(db, id);
            bytes.Add(GC.GetAllocatedBytesForCurrentThread() - before);
        }

        db.SaveChanges();
        db.Database.CommitTransaction();
        return bytes;
    }
}
