using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part is about the statements and contexts of the relay's cycle.</summary>
public abstract partial class DatabaseTests
{
    [Fact]
    public async Task After_a_look_at_an_empty_outbox_a_message_waits_for_one_read_of_rows()
    {
        var (queries, readsBeforeSend) = (new FinishedQueries(), -1);
        var shop = await Site.StartAsync(builder =>
        {
            builder.Services.ConfigureDbContext<ShopDb>(db => db.AddInterceptors(queries));
            builder.BeforeSends(_ => Task.FromResult(readsBeforeSend = queries.Texts.Count(ReadsRows)));
        }, static outbox => outbox.PollInterval = TimeSpan.FromDays(1));
        await Eventually.TrueAsync("the first look", () => queries.Texts.Any(IsLook));

        await shop.PublishAsync(null, 1);

        await shop.WaitForAsync(0);
        Assert.Equal(1, readsBeforeSend);

        static bool ReadsRows(string text) => text.StartsWith("SELECT", StringComparison.Ordinal) && Names(text, "SizeBytes");

        static bool IsLook(string text) => Names(text, "HeldKey") && Names(text, "ORDER BY");

        static bool Names(string text, string part) => text.Contains(part, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_kept_context_serves_one_statement_at_a_time_of_its_own_flow_until_one_fails()
    {
        var shop = await Site.StartBareAsync(static _ => { });
        var contexts = new ContextSource(shop.Services, typeof(ShopDb));
        await using var kept = new KeptContext();
        contexts.Use(kept);
        var first = await IdAsync();

        Assert.NotEqual(first, await InOtherFlow());
        var (outer, inner) = await contexts.RunAsync(async db => (db.ContextId, await IdAsync()));
        Assert.NotEqual(outer, inner);
        var failed = default(DbContextId);
        await Assert.ThrowsAsync<TimeoutException>(() => contexts.RunAsync(db =>
        {
            failed = db.ContextId;
            return Task.FromException(new TimeoutException());
        }));
        Assert.NotEqual(failed, await IdAsync());

        var last = await contexts.RunAsync(Task.FromResult);
        await kept.DisposeAsync();
        Assert.Throws<ObjectDisposedException>(() => last.Database);
        Assert.NotEqual(await IdAsync(), await IdAsync());

        Task<DbContextId> IdAsync() => contexts.RunAsync(static db => Task.FromResult(db.ContextId));

        Task<DbContextId> InOtherFlow()
        {
            using (ExecutionContext.SuppressFlow()) return Task.Run(IdAsync);
        }
    }

    [Fact]
    public async Task A_relay_holds_no_connection_while_it_sends_or_waits()
    {
        var (connections, openDuringSend) = (new OpenConnections(), -1);
        var shop = await Site.StartAsync(builder =>
        {
            builder.Services.ConfigureDbContext<ShopDb>(db => db.AddInterceptors(connections));
            builder.BeforeSends(async _ =>
            {
                await Eventually.TrueAsync("no open connection", () => connections.Count == 0);
                openDuringSend = 0;
            });
        }, static outbox => outbox.PollInterval = TimeSpan.FromDays(1));

        await shop.PublishAsync("ann", 1);

        await shop.WaitForAsync(0);
        Assert.Equal(0, openDuringSend);
        await Eventually.TrueAsync("no open connection", () => connections.Count == 0);
    }

    [Fact]
    public async Task A_stop_does_not_wait_for_a_query_that_ignores_its_cancellation()
    {
        var (hangs, hanging, answer) = (false, 0, new TaskCompletionSource());
        var stuck = new BeforeQueries("ORDER BY", _ =>
        {
            if (!Volatile.Read(ref hangs)) return Task.CompletedTask;
            Interlocked.Increment(ref hanging);
            return answer.Task;
        });
        var shop = await Site.StartAsync(
            builder => builder.Services.ConfigureDbContext<ShopDb>(db => db.AddInterceptors(stuck)),
            static outbox => outbox.PollInterval = TimeSpan.FromDays(1));
        await shop.PublishAsync(null, 1);
        await shop.WaitForAsync(0);
        Volatile.Write(ref hangs, true);
        await shop.PublishAsync(null, 2);
        await Eventually.TrueAsync("a hanging query", () => Volatile.Read(ref hanging) > 0);

        var relay = shop.Services.GetServices<IHostedService>().OfType<OutboxRelay>().Single();
        var stopping = relay.StoppedAsync(Ct);

        await Eventually.TrueAsync("the relay's stop", () => stopping.IsCompletedSuccessfully);
        answer.SetResult();
        await relay.ExecuteTask!;
    }

    [Fact]
    public async Task The_lease_is_taken_and_released_in_a_model_that_converts_all_texts()
    {
        var shop = await Site.StartBareAsync(builder =>
        {
            Site.AddContext<CapitalsDb>(builder);
            builder.AddRocketMQOutbox<CapitalsDb>("rocketmq");
        });
        await using var db = Site.Open();
        var free = db.Set<OutboxLeaseRow>().Where(static row => row.Connection == "ROCKETMQ" && row.Owner == null);

        for (var id = 1; id <= 2; id++)
        {
            await shop.RequestAsync<CapitalsDb>(own =>
            {
                own.Publish(new OrderPlaced(id));
                return own.SaveChangesAsync();
            });
            await Site.RocketMQ.WaitForMessagesAsync("Orders", id, cancellationToken: Ct);
            await Eventually.TrueAsync("a free lease", () => free.AnyAsync(Ct));
        }

        Assert.Equal([1, 2], (await Site.IdsAsync()).Order());
    }

    private sealed class CapitalsDb(DbContextOptions<CapitalsDb> options) : DbContext(options)
    {
        protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder) =>
            configurationBuilder.Properties<string>().HaveConversion<SwappedCase>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
    }

    private sealed class SwappedCase() : ValueConverter<string, string>(static text => Swap(text), static text => Swap(text))
    {
        private static string Swap(string text) =>
            string.Concat(text.Select(static one => char.IsUpper(one) ? char.ToLowerInvariant(one) : char.ToUpperInvariant(one)));
    }

    private sealed class OpenConnections : DbConnectionInterceptor
    {
        private readonly ConcurrentDictionary<DbConnection, bool> _opened = new();

        public int Count => _opened.Keys.Count(static connection => connection.State != ConnectionState.Closed);

        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
            Task.FromResult(_opened[connection] = true);
    }

    private sealed class FinishedQueries : DbCommandInterceptor
    {
        public ConcurrentQueue<string> Texts { get; } = new();

        public override ValueTask<DbDataReader> ReaderExecutedAsync(
            DbCommand command, CommandExecutedEventData eventData, DbDataReader result, CancellationToken cancellationToken = default)
        {
            Texts.Enqueue(command.CommandText);
            return new(result);
        }
    }
}
