using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using RocketAspire.Client;
using RocketAspire.Testing.Chaos;

namespace RocketAspire.Testing.Long.Tests;

public sealed class FailedCommitTests
{
    [Fact]
    public async Task The_default_seeds_find_a_cache_that_is_updated_before_the_commit()
    {
        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(20, static async run =>
        {
            var shop = await StartAsync(run, static async (services, message) =>
            {
                var (db, order) = (services.GetRequiredService<ParcelDb>(), Clients.Text(message));
                var isNew = services.GetRequiredService<ConcurrentDictionary<string, bool>>().TryAdd(order, true);
                if (isNew && !await db.Parcels.AnyAsync(parcel => parcel.Order == order)) await SaveAsync(db, order);
            });
            await SmallService.SendOrdersAsync(run, 3);
            run.SameAsWithoutFaults((await ParcelsAsync(shop)).Distinct());
        }));

        Assert.True(verdict.Faults == RocketMQFaults.FailedCommit, verdict.Message);
        Assert.Matches(@"^FailedCommit of orders #\d in group parcels at commit 1$", Assert.Single(verdict.Replay));
    }

    [Theory]
    [InlineData(1, new[] { "statement", "transaction" })]
    [InlineData(2, new[] { "save", "transaction" })]
    [InlineData(3, new[] { "save", "statement" })]
    public async Task A_save_a_statement_or_a_transaction_rolls_back_with_the_error_of_its_provider(int commit, string[] stored)
    {
        string[] faults = [$"FailedCommit of call #1 in shop at commit {commit}"];
        var (errors, parcels) = (new List<Exception?>(), new List<string>());

        await RocketMQChaos.RunAsync(new() { Replay = faults }, async run =>
        {
            var shop = await StartAsync(run, static (_, _) => Task.CompletedTask);
            await shop.CallAsync(async (services, token) =>
            {
                var db = services.GetRequiredService<ParcelDb>();
                errors.Add(await Record.ExceptionAsync(() => SaveAsync(db, "save")));
                db.ChangeTracker.Clear();
                errors.Add(await Record.ExceptionAsync(() => InsertAsync(db, "statement")));
                await using var transaction = await db.Database.BeginTransactionAsync(token);
                await SaveAsync(db, "transaction");
                errors.Add(await Record.ExceptionAsync(() => transaction.CommitAsync(token)));
                // SQLite allows this after it was busy, so correct services do it.
                if (errors[^1] is not null) await transaction.RollbackAsync(token);
            });
            await run.SettleAsync();
            parcels = await ParcelsAsync(shop);
        });

        Assert.Equal(stored, parcels);
        Assert.Equal(5, Assert.IsType<SqliteException>(Assert.Single(errors.OfType<Exception>()).GetBaseException()).SqliteErrorCode);
    }

    [Fact]
    public async Task The_inbox_handles_a_message_again_after_its_commit_has_failed()
    {
        var calls = 0;

        await RocketMQChaos.RunAsync(new() { Replay = ["FailedCommit of orders #1 in group parcels at commit 1"] }, async run =>
        {
            calls = 0;
            var shop = await StartAsync(run, HandleAsync, static consumer => consumer.UseInbox<ParcelDb>());
            await SmallService.SendOrdersAsync(run, 1);
            Assert.Equal(["1"], await ParcelsAsync(shop));
        });

        Assert.Equal(2, calls);

        Task HandleAsync(IServiceProvider services, RocketMQReceivedMessage message)
        {
            calls++;
            return SaveAsync(services.GetRequiredService<ParcelDb>(), Clients.Text(message));
        }
    }

    [Fact]
    public async Task A_save_inside_a_commit_keeps_the_crash_point_behind_that_commit()
    {
        List<string> parcels = [];

        await RocketMQChaos.RunAsync(new() { Replay = ["CrashAfterCommit of call #1 in shop at commit 1"] }, async run =>
        {
            var shop = await StartAsync(run, static (_, _) => Task.CompletedTask);
            await shop.CallAsync(static async (services, token) =>
            {
                var db = services.GetRequiredService<ParcelDb>();
                await using var transaction = await db.Database.BeginTransactionAsync(token);
                db.Add(new Parcel(0, "late"));
                await transaction.CommitAsync(token);
            });
            await run.SettleAsync();
            parcels = await ParcelsAsync(shop);
        });

        Assert.Equal(["late", "late"], parcels);
    }

    [Fact]
    public async Task A_mark_before_a_commit_fails_the_call_once_and_other_marks_never_do()
    {
        var errors = new List<DbException>();

        var report = await RocketMQChaos.RunAsync(new() { Seeds = 1, Faults = RocketMQFaults.FailedCommit }, async run =>
        {
            var shop = await run.StartServiceAsync(1, static _ => Host.CreateEmptyApplicationBuilder(null).Build());
            await shop.CallAsync((_, _) => CommitAsync());
            await run.SettleAsync();
        });

        Assert.Equal((1, true, "40001"), (report.Planned, Assert.Single(errors).IsTransient, errors[0].SqlState));

        Task CommitAsync()
        {
            try
            {
                RocketMQCrashPoint.Mark("before commit");
                RocketMQCrashPoint.Mark("after commit");
                return Task.CompletedTask;
            }
            catch (DbException e)
            {
                errors.Add(e);
                throw;
            }
        }
    }

    [Fact]
    public void PostgreSQL_gets_a_serialization_failure_that_its_provider_retries()
    {
        using var connection = new NpgsqlConnection();

        var error = Assert.IsType<PostgresException>(CommitFailure.For(connection));

        Assert.Equal((true, PostgresErrorCodes.SerializationFailure), (error.IsTransient, error.SqlState));
        Assert.True(CommitFailure.IsInjected(error));
    }

    private static async Task SaveAsync(ParcelDb db, string order)
    {
        db.Add(new Parcel(0, order));
        await db.SaveChangesAsync();
    }

    private static Task<int> InsertAsync(ParcelDb db, string order) =>
        db.Database.ExecuteSqlAsync($"INSERT INTO Parcels (\"Order\") VALUES ({order})");

    private static Task<List<string>> ParcelsAsync(RocketMQChaosService shop) => shop.QueryAsync(static (services, token) =>
        services.GetRequiredService<ParcelDb>().Parcels.Select(static parcel => parcel.Order).Order().ToListAsync(token));

    private static async Task<RocketMQChaosService> StartAsync(
        RocketMQChaosRun run, Func<IServiceProvider, RocketMQReceivedMessage, Task> handle,
        Action<RocketMQConsumerSettings>? configure = null)
    {
        var database = $"Data Source={Path.Combine(run.Server.Folder, "parcels.db")};Pooling=false";
        await using (var db = new ParcelDb(new DbContextOptionsBuilder<ParcelDb>().UseSqlite(database).Options))
            await db.Database.EnsureCreatedAsync(Ct);
        return await run.StartServiceAsync("shop", 1, connectionString =>
        {
            var builder = SmallService.Worker(connectionString, "parcels", handle, configure);
            builder.Services.AddDbContext<ParcelDb>(options => options.UseSqlite(database).AddInterceptors(new SaveAtCommit()));
            builder.Services.AddSingleton(new ConcurrentDictionary<string, bool>());
            return builder.Build();
        });
    }

    private sealed record Parcel(int Id, string Order);

    private sealed class ParcelDb(DbContextOptions<ParcelDb> options) : DbContext(options)
    {
        public DbSet<Parcel> Parcels => Set<Parcel>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
    }

    private sealed class SaveAtCommit : DbTransactionInterceptor
    {
        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            await eventData.Context!.SaveChangesAsync(cancellationToken);
            return result;
        }
    }
}
