using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

public abstract partial class DatabaseTests
{
    [Fact]
    public async Task Three_instances_send_each_message_once_and_those_of_a_key_in_order()
    {
        IHost[] shops = [await Site.StartAsync(), await Site.StartAsync(), await Site.StartAsync()];
        string[] keys = ["ann", "bob"];
        await Task.WhenAll(keys.Select(async key =>
        {
            for (var i = 0; i < 6; i++) await shops[i % shops.Length].PublishAsync(key, Enumerable.Range(i * 10, 10));
        }));

        await shops[0].WaitForAsync(0);
        foreach (var key in keys) Assert.Equal(Enumerable.Range(0, 60), await Site.IdsAsync(key: key));
    }

    /// <param name="noticesPause">False: the relay's clock has stood still, so it takes its lease for valid.</param>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_paused_relay_is_replaced_and_later_only_repeats_messages(bool noticesPause)
    {
        var (clock, hangs, resumes) = (new ManualTimeProvider(TestClock.Now), false, new TaskCompletionSource());
        var paused = await Site.StartAsync(builder =>
        {
            builder.Services.AddSingleton<TimeProvider>(clock);
            builder.BeforeSends(_ => (hangs = true, resumes.Task).Task);
        }, static outbox => outbox.LeaseTime = TimeSpan.FromHours(1));
        await paused.PublishAsync("ann", 1, 2, 3);
        await Eventually.TrueAsync("the first send", () => hangs);
        var other = await Site.StartAsync(outbox: static outbox => outbox.LeaseTime = TimeSpan.FromMilliseconds(300));
        await other.PublishAsync("ann", 4);
        await other.WaitForAsync(0);
        await using var db = Site.Open();
        // The other relay seems to be sending. The paused one must not release its lease, and may take it only after the lease time.
        await other.StopAsync(Ct);
        await db.Set<OutboxLeaseRow>().ExecuteUpdateAsync(static set => set.SetProperty(static row => row.Owner, "other"), Ct);
        await other.PublishAsync("ann", 5);

        if (noticesPause) clock.Jump(TimeSpan.FromHours(2));
        resumes.SetResult();
        await Site.RocketMQ.WaitForMessagesAsync("Orders", noticesPause ? 5 : 7, cancellationToken: Ct);
        await paused.StopAsync(Ct);
        if (!noticesPause) Assert.Equal("other", (await db.Set<OutboxLeaseRow>().FindAsync(["rocketmq"], Ct))!.Owner);
        await db.Set<OutboxLeaseRow>().ExecuteDeleteAsync(Ct);
        await (await Site.StartAsync()).WaitForAsync(0);
        var ids = await Site.IdsAsync();
        Assert.Equal([1, 2, 3, 4, 5], ids.Distinct());
        Assert.Equal((int[])(noticesPause ? [1, 5] : [1, 2, 3, 5]), ids[^(noticesPause ? 2 : 4)..]);
    }

    [Fact]
    public async Task A_relay_takes_the_lease_of_an_ended_process_of_its_machine_at_once_but_only_at_its_first_look()
    {
        await using var db = Site.Open();
        var ended = RelayOwner.Of(processId: int.MaxValue);
        db.Add(new OutboxLeaseRow { Connection = "rocketmq", Owner = ended });
        await db.SaveChangesAsync(Ct);
        var shop = await Site.StartAsync(outbox: static outbox => outbox.LeaseTime = TimeSpan.FromDays(1));
        await shop.PublishAsync("ann", 1);
        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());

        var lease = db.Set<OutboxLeaseRow>().Where(static row => row.Connection == "rocketmq");
        await shop.StopAsync(Ct);
        var relay = new RelayLease(OutboxRegistration.TargetsOf(shop.Services, typeof(ShopDb))[0]);
        string[] others = [RelayOwner.Of(Environment.ProcessId), ended];
        foreach (var other in others)
        {
            await lease.ExecuteUpdateAsync(set => set.SetProperty(static row => row.Owner, other), Ct);
            Assert.False(await relay.KeepAsync(Ct));
        }

        Assert.False(RelayOwner.HasEnded("another machine's"));
    }

    [Fact]
    public async Task A_refused_message_blocks_only_its_key_shows_in_health_and_metrics_and_can_be_discarded()
    {
        var shop = await Site.StartAsync(Instances.RefuseFlagged);
        var gauges = new ConcurrentDictionary<string, double>();
        using var listener = new MeterListener();
        var meters = shop.Services.GetRequiredService<IMeterFactory>();
        listener.InstrumentPublished = (gauge, _) =>
        {
            if (gauge.Meter.Scope == meters) listener.EnableMeasurementEvents(gauge);
        };
        listener.SetMeasurementEventCallback<double>((gauge, value, _, _) => gauges[gauge.Name] = value);
        listener.Start();
        await shop.SaveAsync(static db =>
        {
            db.Publish(new OrderPlaced(1), "ann");
            db.Publish(Instances.Refused("Orders"), "ann");
            db.Publish(new OrderPlaced(3), "ann");
        });
        await shop.WaitForAsync(2, failed: 1);
        await shop.PublishAsync("ann", 4);
        await shop.PublishAsync("bob", 5);
        await shop.PublishAsync(null, 6);

        await shop.WaitForAsync(3, failed: 1);
        Assert.Equal([1, 5, 6], (await Site.IdsAsync()).Order());
        var failure = Assert.Single(await shop.Outbox().GetFailuresAsync(cancellationToken: Ct));
        Assert.Equal(("Orders", "ann", true), (failure.Topic, failure.ShardingKey, failure.IsRefused));
        var health = await shop.HealthAsync();
        Assert.Equal((HealthStatus.Degraded, 3L, 1L), (health.Status, health.Data["pending"], health.Data["refused"]));
        Assert.Contains($"code {ResponseCode.MessageIllegal}", health.Description);
        await Eventually.TrueAsync("the metrics", () =>
        {
            listener.RecordObservableInstruments();
            return gauges.GetValueOrDefault("rocketmq.outbox.pending") == 3 && gauges["rocketmq.outbox.refused"] == 1
                && gauges["rocketmq.outbox.oldest.age"] > 0;
        });

        Assert.False(await shop.Outbox().DiscardAsync(failure.Id + 1, Ct));
        Assert.True(await shop.Outbox().DiscardAsync(failure.Id, Ct));
        await shop.WaitForAsync(0);
        Assert.Equal([1, 3, 4], await Site.IdsAsync(key: "ann"));
        Assert.Equal(HealthStatus.Healthy, (await shop.HealthAsync()).Status);
    }

    [Theory]
    [InlineData(ResponseCode.MessageIllegal)]
    [InlineData(ResponseCode.NoPermission)]
    public async Task A_retry_sends_a_refused_message_before_the_later_ones_of_its_key(int refusal)
    {
        var shop = await Site.StartAsync(outbox: static outbox => outbox.PollInterval = outbox.MaxRetryDelay = TimeSpan.FromDays(1));
        Site.RocketMQ.Broker.Requests.Refuse(refusal);
        await shop.PublishAsync("ann", 1, 2);
        await shop.WaitForAsync(2, failed: 1);
        Site.RocketMQ.Broker.Requests.Heal();
        await shop.PublishAsync("ann", 3);

        Assert.True(await shop.Outbox().RetryAsync((await shop.Outbox().GetFailuresAsync(1, Ct))[0].Id, Ct));
        await shop.WaitForAsync(0);
        Assert.Equal([1, 2, 3], await Site.IdsAsync());
    }

    [Fact]
    public async Task More_than_a_page_of_blocked_rows_holds_no_other_topic_back_and_leaves_in_order_when_the_topic_exists()
    {
        await using var site = await StartAsync(autoCreation: false);
        var shop = await site.StartAsync(outbox: static outbox => outbox.MaxRetryDelay = TimeSpan.FromMilliseconds(100));
        // One key has more rows than a page, and there are more keys than one query for held keys returns.
        static string KeyOf(int id) => id < 520 ? "ann" : $"key-{id % 120}";
        await shop.SaveAsync(static db =>
        {
            for (var id = 0; id < 760; id++) db.Publish(RocketMQMessage.Of("Later", new OrderPlaced(id)), KeyOf(id));
        });
        await shop.PublishAsync("ann", 1);
        await shop.WaitForAsync(760, failed: 121);
        Assert.Equal([1], await site.IdsAsync());

        await site.RocketMQ.CreateTopicAsync("Later", cancellationToken: Ct);
        await shop.WaitForAsync(0);
        var sent = await site.IdsAsync("Later");
        Assert.Equal(760, sent.Count);
        Assert.All(sent.GroupBy(KeyOf), static key => Assert.Equal(key.Order(), key));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 100)]
    public async Task The_rows_of_a_key_share_requests_and_go_alone_when_the_broker_refuses_a_batch(bool takesBatches, int alone)
    {
        var sends = 0;
        var shop = await Site.StartAsync(builder => builder.BeforeSends(_ => Task.FromResult(Interlocked.Increment(ref sends))));
        if (!takesBatches) Site.RocketMQ.Broker.Requests.Refuse(ResponseCode.MessageIllegal, null, RequestCode.SendBatchMessage);
        List<string> ids = [];
        await shop.SaveAsync(db => ids.AddRange(Enumerable.Range(0, 100).Select(id => db.Publish(new OrderPlaced(id), "ann"))));

        await shop.WaitForAsync(0);
        var stored = await Site.RocketMQ.GetMessagesAsync("Orders", Ct);
        Assert.Equal(ids, stored.OrderBy(static message => message.QueueOffset).Select(static message => message.MessageId));
        Assert.Equal(alone, sends);
    }

    [Fact]
    public async Task A_relay_whose_reads_outlast_its_lease_still_sends()
    {
        var (clock, lease) = (new ManualTimeProvider(TestClock.Now), TimeSpan.FromMilliseconds(100));
        var slow = new BeforeQueries(nameof(OutboxRow.SizeBytes), _ =>
        {
            clock.Advance(lease);
            return Task.CompletedTask;
        });
        var shop = await Site.StartAsync(
            builder => builder.Services.AddSingleton<TimeProvider>(clock).ConfigureDbContext<ShopDb>(db => db.AddInterceptors(slow)),
            outbox => outbox.LeaseTime = lease);
        await shop.PublishAsync(null, 1);

        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_topic_whose_sends_time_out_gets_a_pause_and_then_its_messages_in_order()
    {
        await Site.RocketMQ.CreateTopicAsync("Stuck", cancellationToken: Ct);
        var (clock, sends) = (new ManualTimeProvider(TestClock.Now), 0);
        var shop = await Site.StartAsync(builder =>
        {
            builder.Services.AddSingleton<TimeProvider>(clock);
            builder.BeforeSends(message =>
            {
                if (message.Topic != "Stuck" || Interlocked.Increment(ref sends) > 1) return Task.CompletedTask;
                clock.Jump(TimeSpan.FromMinutes(5));
                throw new RocketMQSendException("Stuck", [], ranOutOfTime: true, TimeSpan.FromMinutes(5));
            });
        }, static outbox => (outbox.LeaseTime, outbox.MaxRetryDelay) = (TimeSpan.FromDays(1), TimeSpan.FromHours(1)));
        for (var id = 1; id <= 3; id++)
        {
            var stuck = RocketMQMessage.Of("Stuck", new OrderPlaced(id));
            await shop.SaveAsync(db => _ = (db.Publish(stuck, id == 1 ? "ann" : "bob"), db.Publish(new OrderPlaced(id))));
            await shop.WaitForAsync(id, failed: 1);
        }

        Assert.Equal(1, sends);
        await Eventually.TrueAsync("the end of the pause", () =>
        {
            if (Volatile.Read(ref sends) > 1) return true;
            clock.Jump(TimeSpan.FromMinutes(1));
            return false;
        });
        await shop.WaitForAsync(0);
        Assert.Equal([2, 3], (await Site.IdsAsync("Stuck", "bob")).Distinct());
    }

    [Theory]
    [InlineData("5.5", "true", 12)]
    [InlineData("5.5", "false", 14)]
    [InlineData("4.9", "true", 14)]
    public async Task A_long_delay_waits_in_the_outbox_without_a_failure_and_holds_up_nothing(string release, string hasTimers, int days)
    {
        var settings = release == "4.9" ? [] : new Dictionary<string, string> { ["timerWheelEnable"] = hasTimers };
        await using var site = await StartAsync(cluster: new() { BehaveLike = release, BrokerSettings = settings });
        var shop = await site.StartAsync(builder => builder.Services.AddSingleton(site.RocketMQ.Time));
        await shop.SaveAsync(static db =>
        {
            db.Publish(new OrderPlaced(0), "ann", TimeSpan.FromDays(400));
            foreach (var id in (int[])[1, 2, 3]) db.Publish(new OrderPlaced(id), "ann", TimeSpan.FromDays(14));
            db.Publish(new OrderPlaced(4), "ann");
        });
        await shop.WaitForAsync(4);
        await site.RocketMQ.AdvanceAsync(TimeSpan.FromDays(10), Ct);
        await shop.PublishAsync("ann", 5);

        await shop.WaitForAsync(4);
        Assert.Equal(TimeSpan.Zero, (await shop.Outbox().GetStatusAsync(Ct)).OldestAge);
        Assert.Equal(HealthStatus.Healthy, (await shop.HealthAsync()).Status);
        Assert.DoesNotContain(await site.IdsAsync(), static id => id < 4);
        await site.RocketMQ.AdvanceAsync(TimeSpan.FromDays(days - 10), Ct);
        await shop.WaitForAsync(1);
        if (days < 14) Assert.DoesNotContain(await site.IdsAsync(), static id => id < 4);
        await site.RocketMQ.AdvanceAsync(TimeSpan.FromDays(14 - days) + TimeSpan.FromSeconds(2), Ct);
        await Eventually.TrueAsync("the delayed messages", async () =>
            (await site.IdsAsync()).Where(static id => id < 4).Order().ToList() is [1, 2, 3]);
    }

    [Fact]
    public async Task A_postponed_message_does_not_fail_in_an_outage()
    {
        var offers = 0;
        var shop = await Site.StartAsync(
            builder => builder.BeforeSends(_ => Interlocked.Increment(ref offers) == 1
                ? Task.CompletedTask
                : throw new RocketMQBrokerNotFoundException("broker-a")),
            static outbox => outbox.MaxRetryDelay = TimeSpan.FromMilliseconds(20));
        await shop.SaveAsync(static db => db.Publish(new OrderPlaced(1), "ann", TimeSpan.FromDays(14)));

        await Eventually.TrueAsync("offers after a failed one", () => Volatile.Read(ref offers) > 3);
        var status = await shop.Outbox().GetStatusAsync(Ct);
        Assert.Equal((1, 0, TimeSpan.Zero), (status.Pending, status.Failed, status.OldestAge));
    }

    [Fact]
    public async Task A_delay_that_an_earlier_version_has_marked_as_refused_no_longer_blocks_its_key()
    {
        var old = await Site.StartAsync(outbox: static outbox => outbox.DisableRelay = true);
        await old.SaveAsync(static db => db.Publish(new OrderPlaced(1), "ann", TimeSpan.FromDays(14)));
        await using var db = Site.Open();
        await db.Set<OutboxRow>().ExecuteUpdateAsync(
            static set => set.SetProperty(static row => row.HeldKey, static row => row.KeyHash).SetProperty(static row => row.Attempts, 9)
                .SetProperty(static row => row.IsRefused, true).SetProperty(static row => row.Error, "timer message illegal"),
            Ct);
        await old.PublishAsync("ann", 2);

        await (await Site.StartAsync()).WaitForAsync(1);
        Assert.Equal([2], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_row_stays_until_a_send_is_acknowledged()
    {
        var shop = await Site.StartAsync(outbox: static outbox => outbox.MaxRetryDelay = TimeSpan.FromMilliseconds(20));
        Site.RocketMQ.Broker.Requests.Refuse(ResponseCode.SystemError);
        await shop.PublishAsync(null, 1);
        await shop.WaitForAsync(1, failed: 1);
        Assert.False((await shop.Outbox().GetFailuresAsync(1, Ct))[0].IsRefused);

        Site.RocketMQ.Broker.Requests.Heal();
        await shop.WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_relay_does_not_delete_another_message_that_got_the_id_of_its_row()
    {
        await using var db = Site.Open();
        var shop = await Site.StartAsync(builder => builder.BeforeSends(
            _ => db.Set<OutboxRow>().ExecuteUpdateAsync(static set => set.SetProperty(static row => row.MessageId, "restored"), Ct)));
        await shop.PublishAsync(null, 1);

        await shop.WaitForAsync(0);
        Assert.Contains(await Site.RocketMQ.GetMessagesAsync("Orders", Ct), static message => message.MessageId == "restored");
    }
}
