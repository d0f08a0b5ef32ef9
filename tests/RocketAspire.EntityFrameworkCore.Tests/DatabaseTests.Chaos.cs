using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.Testing;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part is about the crashes that a chaos test causes at commits.</summary>
public abstract partial class DatabaseTests
{
    [Theory]
    [Trait("Run", "Long")]
    [InlineData("CrashBeforeCommit", 1, new[] { 1, 2, 3 })]
    [InlineData("CrashAfterCommit", 1, new[] { 1, 1, 2, 3 })]
    [InlineData("CrashBeforeCommit", 2, new[] { 1, 1, 2, 3 })]
    [InlineData("CrashAfterCommit", 2, new[] { 1, 1, 2, 2, 3, 3 })]
    [InlineData("CrashAfterCommit", 3, new[] { 1, 1, 2, 2, 3, 3 })]
    public async Task An_instance_crashes_at_a_save_a_transaction_or_a_statement_and_writes_nothing_more(
        string kind, int commit, int[] expected)
    {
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
    [Trait("Run", "Long")]
    public async Task A_run_settles_only_when_the_outbox_is_empty_and_crashes_repeat_no_effect()
    {
        string[] faults =
        [
            "CrashAfterCommit of Orders:placed #1 in group parcels at commit 1", "CrashBeforeSend of Parcels #2",
            "CrashAfterSend of Orders:placed #2", "RefusedSend of Parcels #1", "UnacknowledgedSend of Orders:placed #1",
        ];

        await RocketMQChaos.RunAsync(new() { Replay = faults }, async run =>
        {
            var shop = await StartInChaosAsync(run);
            await shop.CallAsync(static async (services, token) =>
            {
                var db = services.GetRequiredService<ShopDb>();
                if (await db.Orders.AnyAsync(token)) return;
                foreach (var id in (int[])[1, 2]) _ = (db.Add(new Order(id)), db.Publish(new OrderPlaced(id)));
                await db.SaveChangesAsync(token);
            });
            await run.SettleAsync();
            Assert.Equal([1, 2], await ParcelsOfAsync(shop));
            Assert.Equal(2, (await run.Server.GetMessagesAsync("Parcels", Ct)).DistinctBy(static message => message.MessageId).Count());
        });
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_slow_relay_keeps_its_lease_in_a_run_without_crashes_and_a_crashed_one_loses_it_soon()
    {
        var runs = 0;
        await RocketMQChaos.RunAsync(new() { Replay = ["CrashBeforeSend of Orders:placed #1"] }, async run =>
        {
            // The run's configuration replaces this lease time, with which the run would never settle.
            var shop = await StartInChaosAsync(run, new SlowDeletes(), TimeSpan.FromHours(1));
            await shop.CallAsync(static async (services, token) =>
            {
                var db = services.GetRequiredService<ShopDb>();
                if (await db.Orders.AnyAsync(token)) return;
                _ = (db.Add(new Order(1)), db.Publish(new OrderPlaced(1)));
                await db.SaveChangesAsync(token);
            });
            await run.SettleAsync();
            var sent = await run.Server.GetMessagesAsync("Orders", Ct);
            runs++;
            // In the second run, the slow relay outlasts the short lease, and another one may repeat its send.
            Assert.Single(runs == 1 ? sent : sent.DistinctBy(static message => message.MessageId));
        });
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_crash_after_a_commit_counts_when_another_fault_has_crashed_the_instance_during_that_commit()
    {
        string[] faults =
        [
            "CrashAfterCommit of Orders:placed #1 in group parcels at commit 1",
            "CrashAtMark of Orders:placed #1 in group parcels at inside 1",
        ];

        await RocketMQChaos.RunAsync(new() { Replay = faults }, async run =>
        {
            var shop = await StartInChaosAsync(run, new MarkInsideCommit());
            await shop.CallAsync(static async (services, token) =>
            {
                var db = services.GetRequiredService<ShopDb>();
                if (await db.Orders.AnyAsync(token)) return;
                db.Add(new Order(1));
                db.Publish(new OrderPlaced(1));
                await db.SaveChangesAsync(token);
            });
            await run.SettleAsync();
            Assert.Equal([1], await ParcelsOfAsync(shop));
        });
    }

    private static Task<List<int>> ParcelsOfAsync(RocketMQChaosService shop) => shop.QueryAsync(static (services, token) =>
        services.GetRequiredService<ShopDb>().Parcels.Select(static parcel => parcel.OrderId).OrderBy(static id => id).ToListAsync(token));

    private async Task<RocketMQChaosService> StartInChaosAsync(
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
            builder.Services.AddSingleton(new Script());
            if (interceptor is not null) builder.Services.ConfigureDbContext<ShopDb>(options => options.AddInterceptors(interceptor));
            builder.AddRocketMQOutbox<ShopDb>("rocketmq", outbox => outbox.LeaseTime = lease ?? outbox.LeaseTime);
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", static consumer => consumer.UseInbox<ShopDb>());
            return builder.Build();
        });
    }

    /// <summary>Lets the instance crash after the database has committed, and before EF reports it.</summary>
    private sealed class MarkInsideCommit : DbTransactionInterceptor
    {
        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            await transaction.CommitAsync(cancellationToken);
            try
            {
                RocketMQCrashPoint.Mark("inside");
            }
            catch (OperationCanceledException)
            {
                // A crash on another thread throws nothing into the commit.
            }

            return InterceptionResult.Suppress();
        }
    }

    /// <summary>Holds a relay between its send and the removal of the row, as the first use of a query does on a busy machine.</summary>
    private sealed class SlowDeletes : DbCommandInterceptor
    {
        public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            if (command.CommandText.Contains("DELETE", StringComparison.Ordinal)
                && command.CommandText.Contains("RocketMQOutbox", StringComparison.Ordinal))
            {
                await Task.Delay(1200, cancellationToken);
            }

            return result;
        }
    }
}
