using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part is about the crashes that a chaos test causes at commits.</summary>
public abstract partial class DatabaseTests
{
    [Theory]
    [InlineData("CrashBeforeCommit", 2, new[] { 1, 1, 2, 3 })]
    public async Task An_instance_crashes_at_a_save_a_transaction_or_a_statement_and_writes_nothing_more(
        string kind, int commit, int[] expected)
    {
        TestClocks.UseRealTime();
        List<int> parcels = [];

        await RocketMQChaos.RunAsync(new() { Replay = [$"{kind} of call #1 in shop at commit {commit}"] }, async run =>
        {
            var shop = await StartInChaosAsync(run);
            await shop.CallAsync(static async (services, _) =>
            {
                var db = services.GetRequiredService<ShopDb>();
                await IgnoreFailureAsync(() => SaveAsync(db, 1));
                await IgnoreFailureAsync(() => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
                {
                    await using var transaction = await db.Database.BeginTransactionAsync(Ct);
                    await SaveAsync(db, 2);
                    await SaveAsync(db, 0);
                    await transaction.CommitAsync(Ct);
                }));
                await db.Parcels.Where(static parcel => parcel.OrderId == 0)
                    .ExecuteUpdateAsync(static set => set.SetProperty(static parcel => parcel.OrderId, 3), Ct);
            });
            await run.SettleAsync();
            parcels = await ParcelsOfAsync(shop);
        });

        Assert.Equal(expected, parcels);

        static Task SaveAsync(ShopDb db, int order) => (db.Add(new Parcel(0, order)), db.SaveChangesAsync(Ct)).Item2;

        static async Task IgnoreFailureAsync(Func<Task> work) => await work().ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task A_run_settles_only_when_the_outbox_is_empty_and_crashes_repeat_no_effect()
    {
        TestClocks.UseRealTime();
        string[] faults =
        [
            "CrashAfterCommit of Orders:placed #1 in group parcels at commit 1", "CrashBeforeSend of Parcels #2",
            "CrashAfterSend of Orders:placed #2", "RefusedSend of Parcels #1", "UnacknowledgedSend of Orders:placed #1",
        ];

        await RocketMQChaos.RunAsync(new() { Replay = faults }, async run =>
        {
            var shop = await StartInChaosAsync(run);
            await PlaceOnceAsync(shop, 1, 2);
            await run.SettleAsync();
            Assert.Equal([1, 2], await ParcelsOfAsync(shop));
            Assert.Equal(2, (await run.Server.GetMessagesAsync("Parcels", Ct)).DistinctBy(static message => message.MessageId).Count());
        });
    }

    /// <summary>A crash repeats the call, which then places nothing again.</summary>
    private protected static Task PlaceOnceAsync(RocketMQChaosService shop, params int[] ids) => shop.CallAsync(async (services, token) =>
    {
        var db = services.GetRequiredService<ShopDb>();
        if (await db.Orders.AnyAsync(token)) return;
        foreach (var id in ids) _ = (db.Add(new Order(id)), db.Publish(new OrderPlaced(id)));
        await db.SaveChangesAsync(token);
    });

    private protected static Task<List<int>> ParcelsOfAsync(RocketMQChaosService shop) => shop.QueryAsync(static (services, token) =>
        services.GetRequiredService<ShopDb>().Parcels.Select(static parcel => parcel.OrderId).OrderBy(static id => id).ToListAsync(token));

    private protected async Task<RocketMQChaosService> StartInChaosAsync(
        RocketMQChaosRun run, IInterceptor? interceptor = null, TimeSpan? lease = null)
    {
        var site = new Site(run.Server, await CreateDatabaseAsync());
        await using (var db = site.Open())
        {
            // The runs of a test share their SQLite file.
            await db.Database.EnsureCreatedAsync(Ct);
            await db.Orders.ExecuteDeleteAsync(Ct);
            await db.Parcels.ExecuteDeleteAsync(Ct);
        }

        return await run.StartServiceAsync("shop", 2, connectionString =>
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration["ConnectionStrings:rocketmq"] = connectionString;
            site.AddContext<ShopDb>(builder);
            if (interceptor is not null) builder.Services.ConfigureDbContext<ShopDb>(options => options.AddInterceptors(interceptor));
            builder.AddRocketMQOutbox<ShopDb>("rocketmq", outbox => outbox.LeaseTime = lease ?? outbox.LeaseTime);
            Packing(new Script())(builder);
            return builder.Build();
        });
    }
}
