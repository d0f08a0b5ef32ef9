using System.Text;
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.TestSupport;
using static RocketAspire.EarlierReleases.Tests.Stores.OutboxDatabaseTests;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

public sealed class OutboxRecorder
{
    [Fact(Explicit = true)]
    public async Task Record_outbox()
    {
        Releases.RequireBuildInCheckout();
        using var folder = new TemporaryFolder();
        using (var shop = Shop(folder.Path))
        {
            var (db, ct) = (Context(shop), Ct);
            await db.Database.EnsureCreatedAsync(ct);
            db.Publish(new RocketMQMessage(Contents.Orders, Encoding.UTF8.GetBytes(Text)) { Tag = "paid" });
            await db.SaveChangesAsync(ct);
            Assert.Equal(1, await WaitingAsync(shop));
        }

        await ReleasedStore.PackAsync(folder.Path, Name);
    }
}
