using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>Imitates habits of SQL Server and its driver on SQLite.</summary>
public sealed class SqlServerTests : SqliteSite
{
    [Fact]
    public async Task Without_savepoints_a_middleware_cannot_repeat_a_handler_inside_the_inbox()
    {
        await Site.StartBareAsync(static builder =>
        {
            builder.Services.AddSingleton(new StrongBox<int>()).ConfigureDbContext<ShopDb>(static options =>
                options.EnableServiceProviderCaching(false).ReplaceService<IRelationalTransactionFactory, NoSavepoints>());
            builder.AddRocketMQConsumer<FailsOnce, OrderPlaced>("rocketmq", "parcels", static consumer => consumer.UseInbox<ShopDb>()
                .Use(static async (call, next, token) =>
                    await next(call, token) == ConsumeResult.Success ? ConsumeResult.Success : await next(call, token)));
        });
        await Site.RocketMQ.SendAsync(RocketMQMessage.Of("Orders", new OrderPlaced(1)), Ct);

        Assert.Empty(await Site.RocketMQ.RunRetriesAsync("Orders", "parcels", cancellationToken: Ct));
        await using var db = Site.Open();
        Assert.Equal(2, (await db.Orders.SingleAsync(Ct)).Id);
    }

    [Fact]
    public async Task A_save_is_refused_after_its_transaction_has_lost_the_connection()
    {
        var shop = await Site.StartAsync();
        await shop.RequestAsync<ShopDb>(static async db =>
        {
            db.Database.AutoSavepointsEnabled = false;
            var transaction = await db.Database.BeginTransactionAsync(Ct);
            await db.InsertOrderAsync(1);
            await transaction.GetDbTransaction().RollbackAsync(Ct);
            db.Publish(new OrderPlaced(1));

            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync(Ct));
            Assert.Contains("for example by a deadlock", refusal.Message);
        });

        await Site.AssertPlacedAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_relay_resets_the_isolation_level_and_its_health_check_names_missing_snapshots(bool hasSnapshots)
    {
        var server = new Statements(hasSnapshots);
        var shop = await Site.StartBareAsync(builder =>
        {
            builder.Services.AddDbContext<ServerDb>(options => Site.UseDatabase(options.AddInterceptors(server)));
            builder.AddRocketMQOutbox<ServerDb>("rocketmq");
        });
        await shop.RequestAsync<ServerDb>(static db => (db.Publish(new OrderPlaced(1)), db.SaveChangesAsync(Ct)).Item2);
        await Site.RocketMQ.WaitForMessagesAsync("Orders", cancellationToken: Ct);

        var health = await shop.HealthAsync();
        Assert.Equal(hasSnapshots ? HealthStatus.Healthy : HealthStatus.Degraded, health.Status);
        Assert.Equal(!hasSnapshots, health.Description!.Contains("SET READ_COMMITTED_SNAPSHOT ON", StringComparison.Ordinal));
        Assert.Contains("pending", health.Data.Keys);
        Assert.Empty(server.QueriesAtOldLevel);
    }

    private sealed class FailsOnce(ShopDb db, StrongBox<int> calls) : IRocketMQMessageHandler<OrderPlaced>
    {
        public async ValueTask<ConsumeResult> HandleAsync(OrderPlaced placed, RocketMQReceivedMessage message, CancellationToken token)
        {
            calls.Value++;
            await db.InsertOrderAsync(calls.Value);
            return calls.Value == 1 ? ConsumeResult.RetryLater : ConsumeResult.Success;
        }
    }

    private sealed class ServerDb : DbContext
    {
        public ServerDb(DbContextOptions<ServerDb> options)
            : base(options) => Model.SetRuntimeAnnotation("RocketMQ:Provider", "Microsoft.EntityFrameworkCore.SqlServer");

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
    }

    private sealed class Statements(bool hasSnapshots) : DbCommandInterceptor
    {
        private readonly ConcurrentDictionary<Guid, bool> _reset = new();

        public ConcurrentQueue<string> QueriesAtOldLevel { get; } = new();

        public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken)
        {
            if (command.CommandText != "SET TRANSACTION ISOLATION LEVEL READ COMMITTED") return new(result);
            _reset[eventData.ConnectionId] = true;
            return new(InterceptionResult<int>.SuppressWithResult(0));
        }

        public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken)
        {
            var isQuery = eventData.CommandSource != CommandSource.SaveChanges;
            if (isQuery && !_reset.ContainsKey(eventData.ConnectionId)) QueriesAtOldLevel.Enqueue(command.CommandText);
            if (command.CommandText.Contains("sys.databases", StringComparison.Ordinal)) command.CommandText = $"SELECT {hasSnapshots}";
            return new(result);
        }
    }

    private sealed class NoSavepoints(ISqlGenerationHelper sql) : IRelationalTransactionFactory
    {
        public RelationalTransaction Create(
            IRelationalConnection connection, DbTransaction transaction, Guid transactionId,
            IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool transactionOwned) =>
            new Plain(connection, transaction, transactionId, logger, transactionOwned, sql);

        private sealed class Plain(
            IRelationalConnection connection, DbTransaction transaction, Guid id,
            IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool isOwned, ISqlGenerationHelper sql)
            : RelationalTransaction(connection, transaction, id, logger, isOwned, sql)
        {
            public override bool SupportsSavepoints => false;
        }
    }
}
