using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>What one message costs the relay.</summary>
public abstract partial class DatabaseTests
{
    [Fact]
    public async Task After_a_look_at_an_empty_outbox_a_message_waits_for_one_read_of_rows()
    {
        await using var site = await StartAsync();
        var (queries, readsBeforeSend) = (new FinishedQueries(), -1);
        var shop = await site.StartAsync(builder =>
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
        await using var site = await StartAsync();
        var shop = await site.StartBareAsync(static _ => { });
        var contexts = new ContextSource(shop.Services, typeof(ShopDb));
        var kept = contexts.Keep();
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
