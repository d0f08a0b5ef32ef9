using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>A test starts the host before it creates the tables, or gives it a fake clock.</summary>
public sealed class TestHostTests : TemporaryFolderCase
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Tables_that_are_created_after_the_start_get_a_write_ahead_log_and_work_with_a_standing_clock()
    {
        await using var site = await StartAsync(createsTables: false);
        var shop = await site.StartAsync(With(ClockIn(2000)) + Packing);
        await site.RocketMQ.SendAsync(RocketMQMessage.Of("Orders", new OrderPlaced(1)), Ct);
        await site.RocketMQ.WaitForDelayedAsync("Orders", cancellationToken: Ct);
        await Eventually.TrueAsync("the relay's error", () => site.Logs.Contains("for rocketmq, and tries again"));
        Assert.Contains("call EnsureCreated", (await shop.HealthAsync()).Description);

        await using var db = site.Open();
        await db.Database.EnsureCreatedAsync(Ct);
        Assert.Equal(["wal"], await db.Database.SqlQuery<string>($"PRAGMA journal_mode").ToListAsync(Ct));
        await shop.PublishAsync(null, 2);
        await site.RocketMQ.AdvanceAsync(Hour, Ct);
        await site.RocketMQ.WaitForMessagesAsync("Parcels", 2, cancellationToken: Ct);
    }

    [Theory]
    [InlineData("future")]
    [InlineData("only a date")]
    [InlineData("mock")]
    public async Task A_failed_send_is_repeated_while_the_clock_stands_still(string kind)
    {
        await using var site = await StartAsync();
        TimeProvider clock = kind switch
        {
            "future" => ClockIn(2100),
            "mock" => new MockClock(),
            _ => new FixedDate(),
        };
        var shop = await site.StartAsync(With(clock) + FailingOnce);
        await shop.PublishAsync("ann", 1, 2);

        await shop.WaitForAsync(0);
        Assert.Equal([1, 2], await site.IdsAsync());
    }

    [Fact]
    public async Task A_test_that_advances_its_clock_sees_its_own_dates_and_need_not_wait_for_a_retry()
    {
        await using var site = await StartAsync();
        var clock = ClockIn(2000);
        var shop = await site.StartAsync(
            With(clock) + FailingOnce,
            static outbox => (outbox.PollInterval, outbox.MaxRetryDelay, outbox.LeaseTime) = (Hour, Hour, Hour * 24));
        await shop.PublishAsync(null, 1);
        await shop.WaitForAsync(1, failed: 1);

        Assert.Equal(clock.GetUtcNow(), Assert.Single(await shop.Outbox().GetFailuresAsync(1, Ct)).PublishedAt);
        clock.Advance(Hour / 2);
        Assert.Equal(Hour / 2, (await shop.Outbox().GetStatusAsync(Ct)).OldestAge);
        await Eventually.TrueAsync("the retry", async () =>
        {
            clock.Advance(TimeSpan.FromMinutes(10));
            return await site.IdsAsync() is [1, ..];
        });
    }

    [Fact]
    public async Task The_lease_of_a_dead_relay_expires_while_the_clock_stands_still()
    {
        await using var site = await StartAsync();
        await using var db = site.Open();
        db.Add(new OutboxLeaseRow { Connection = "rocketmq", Owner = "dead" });
        await db.SaveChangesAsync(Ct);
        var shop = await site.StartAsync(With(ClockIn(2000)), static outbox => outbox.LeaseTime = TimeSpan.FromMilliseconds(300));
        await shop.PublishAsync(null, 1);

        await shop.WaitForAsync(0);
    }

    [Fact]
    public async Task A_consumer_joins_a_cluster_that_starts_later_while_the_clock_stands_still()
    {
        await using var site = await StartAsync();
        await site.RocketMQ.NameServer.StopAsync();
        var shop = await site.StartAsync(With(ClockIn(2000)) + Packing);
        await Eventually.TrueAsync("the first attempt", () => site.Logs.Contains("joining group parcels"));
        await site.RocketMQ.NameServer.StartAsync(Ct);

        await Eventually.TrueAsync("the consumer", () => shop.Services.GetRequiredService<IRocketMQConsumers>().Running.Count == 1);
    }

    /// <param name="year">Null: the service has the brokers' clock.</param>
    [Theory]
    [InlineData(2000)]
    [InlineData(2100)]
    [InlineData(null)]
    public async Task A_delay_keeps_its_length_in_any_year(int? year)
    {
        await using var site = await StartAsync();
        await site.RocketMQ.AdvanceAsync(Hour * 2, Ct);
        var shop = await site.StartAsync(With(year is null ? site.RocketMQ.Time : ClockIn(year.Value)));
        await shop.SaveAsync(static db => db.Publish(RocketMQMessage.Of("Orders", new OrderPlaced(1)) with { DeliverAfter = Hour }));
        await shop.WaitForAsync(0);

        await site.RocketMQ.AdvanceAsync(Hour * 0.9, Ct);
        Assert.Empty(await site.IdsAsync());
        await site.RocketMQ.AdvanceAsync(Hour * 0.2, Ct);
        await site.RocketMQ.WaitForMessagesAsync("Orders", 1, cancellationToken: Ct);
    }

    [Fact]
    public async Task A_delay_that_ends_in_the_outbox_does_not_begin_again()
    {
        await using var site = await StartAsync();
        var clock = ClockIn(2100);
        var shop = await site.StartAsync(With(clock), static outbox => outbox.DisableRelay = true);
        await shop.SaveAsync(static db => db.Publish(RocketMQMessage.Of("Orders", new OrderPlaced(1)) with { DeliverAfter = Hour }));
        clock.Jump(Hour);

        await site.StartAsync(With(clock));
        await site.RocketMQ.WaitForMessagesAsync("Orders", 1, cancellationToken: Ct);
    }

    private static ManualTimeProvider ClockIn(int year) => new(new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private static Action<HostApplicationBuilder> With(TimeProvider clock) => builder => builder.Services.AddSingleton(clock);

    private static void Packing(HostApplicationBuilder builder)
    {
        builder.Services.AddSingleton(new Script());
        builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>(
            "rocketmq", "parcels", static consumer => consumer.UseInbox<ShopDb>().ConsumeFromWhere = ConsumeFromWhere.FirstOffset);
    }

    private static void FailingOnce(HostApplicationBuilder builder)
    {
        var sends = 0;
        builder.BeforeSends(message => Interlocked.Increment(ref sends) > 1
            ? Task.CompletedTask
            : throw new RocketMQSendException(message.Topic, [], ranOutOfTime: true, TimeSpan.Zero));
    }

    private async Task<Site> StartAsync(bool createsTables = true)
    {
        var rocketmq = await Site.StartServerAsync();
        var site = new Site(rocketmq, options => options.UseSqlite($"Data Source={Folder["shop.db"]};Pooling=False"));
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        if (createsTables) await site.CreateTablesAsync();
        return site;
    }

    private class FixedDate : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(30);
    }

    private sealed class MockClock : FixedDate
    {
        public override long TimestampFrequency => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => null!;
    }
}
