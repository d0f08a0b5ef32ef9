using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part is about what surrounds the outbox: clocks, restarts and other handlers.</summary>
public abstract partial class DatabaseTests
{
    [Fact]
    public async Task A_database_that_reports_no_row_counts_keeps_the_relay_and_its_repairs_working()
    {
        var shop = await Site.StartAsync(static builder =>
            builder.Services.ConfigureDbContext<ShopDb>(static options => options.AddInterceptors(new NoCount())));
        await shop.PublishAsync(null, 1);
        await shop.WaitForAsync(0);
        Site.RocketMQ.Broker.Requests.Refuse(ResponseCode.MessageIllegal);
        await shop.PublishAsync(null, 2);
        await shop.WaitForAsync(1, failed: 1);

        var id = (await shop.Outbox().GetFailuresAsync(1, Ct))[0].Id;
        Assert.True(await shop.Outbox().DiscardAsync(id, Ct));
        Assert.False(await shop.Outbox().DiscardAsync(id, Ct));
    }

    [Fact]
    public async Task A_retry_time_from_a_clock_that_was_ahead_blocks_no_key()
    {
        await (await Site.StartAsync(outbox: static outbox => outbox.DisableRelay = true)).PublishAsync("ann", 1);
        await using var db = Site.Open();
        var inAnHourMs = TestClock.Now.AddHours(1).ToUnixTimeMilliseconds();
        await db.Set<OutboxRow>().ExecuteUpdateAsync(
            set => set.SetProperty(static row => row.HeldKey, static row => row.KeyHash)
                .SetProperty(static row => row.RetryAtMs, inAnHourMs),
            Ct);

        await (await Site.StartAsync()).WaitForAsync(0);
        Assert.Equal([1], await Site.IdsAsync());
    }

    [Fact]
    public async Task A_job_that_commits_and_stops_sends_its_messages_first()
    {
        var job = await Site.StartAsync(outbox: static outbox => outbox.PollInterval = TimeSpan.FromDays(1));
        await job.PublishAsync("ann", Enumerable.Range(0, 600));
        await job.StopAsync(Ct);

        Assert.Equal(Enumerable.Range(0, 600), await Site.IdsAsync());
    }

    [Fact]
    public async Task A_publisher_that_starts_while_a_master_is_down_keeps_each_key_in_its_queue()
    {
        await using var site = await StartAsync(masters: 2);
        var keys = Enumerable.Range(0, 16).Select(static key => $"key-{key}").ToList();
        var first = await site.StartAsync();
        foreach (var key in keys) await first.PublishAsync(key, 1);
        await first.StopAsync(Ct);
        await site.RocketMQ.Brokers[1].StopAsync();

        var second = await site.StartAsync(builder =>
        {
            builder.Configuration["Aspire:RocketMQ:Client:SendTimeout"] = "00:00:00.5";
            builder.Configuration["Aspire:RocketMQ:Outbox:MaxRetryDelay"] = "00:00:00.1";
        });
        await second.SaveAsync(db => keys.ForEach(key => db.Publish(new OrderPlaced(2), key)));
        await Eventually.TrueAsync("the first attempts", async () =>
            await second.Outbox().GetStatusAsync(Ct) is var status && status.Pending == status.Failed);
        await site.RocketMQ.Brokers[1].StartAsync(Ct);
        await second.WaitForAsync(0);

        var sent = (await site.RocketMQ.GetMessagesAsync("Orders", Ct)).ToLookup(static message => message.ShardingKey);
        Assert.All(keys, key => Assert.Single(sent[key].Select(static message => message.Queue).Distinct()));
    }

    [Fact]
    public async Task One_key_of_the_application_on_two_kinds_of_messages_causes_a_warning()
    {
        var shop = await Site.StartAsync(static builder =>
        {
            builder.Services.AddSingleton(new Script());
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>("rocketmq", "parcels", "Orders", "placed || paid",
                configureSettings: static consumer => consumer.UseInbox<ShopDb>(static message => message.MessageId));
        });

        foreach (var tag in (string[])["placed", "paid"]) await Site.RocketMQ.SendAsync(Placed(1) with { Tag = tag }, Ct);
        await SettleAsync(Site, shop);
        Assert.True(Site.Logs.Contains("have the same inbox key order-1"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_id_on_two_kinds_of_messages_fails_the_second_delivery(bool isBatch)
    {
        var shop = await Site.StartAsync(Packing(new Script()));
        var paid = RocketMQReceivedMessage.Create(Placed(1) with { Tag = "paid" });
        if (!isBatch) await HandleAsync(shop, new Script(), Received(1));

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            HandleAsync(shop, new Script(), isBatch ? [Received(1), paid] : [paid]));
        Assert.Contains("order-1 in Orders (paid) as a duplicate of order-1 in Orders (placed)", refusal.Message);
        await HandleAsync(shop, new Script(), Received(1), Received(1));
        Assert.Equal([1], await Site.ParcelsAsync());
    }
}
