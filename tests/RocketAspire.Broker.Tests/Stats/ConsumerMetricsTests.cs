using RocketAspire.Broker.Tests.Lite;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests.Stats;

public sealed class ConsumerMetricsTests
{
    private static long Now => MessageClock.OfTest.NowMs;

    [Fact]
    public async Task A_group_that_pulls_has_messages_in_flight_and_others_ready()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        await broker.HeartbeatAsync(broker.Client, "c1", "consumers", new SubscriptionData { Topic = "orders", SubVersion = 1 });
        for (var i = 0; i < 6; i++)
        {
            await broker.SentAsync("orders", $"m{i}");
            await broker.AdvanceAsync(ms: 5);
        }

        var stored = (await broker.PulledAsync("orders")).ConvertAll(static message => message.StoreTimestamp);
        await broker.CommittedAsync("consumers", "orders", 0, 1);
        await broker.PullAsync(TestBroker.PullHeader("orders", offset: 1) with { MaxMsgNums = 2 });

        Assert.Equal((5, 2, 3), Backlog(metrics, "consumers"));
        Assert.Equal("consumer_group=consumers is_retry=False is_system=False topic=orders", metrics.Labels("consumer_ready_messages"));
        Assert.Equal(Now - stored[1], metrics.Read("consumer_lag_latency"));
        Assert.Equal(Now - stored[3], metrics.Read("consumer_queueing_latency"));

        await broker.CommittedAsync("consumers", "orders", 0, 6);
        Assert.Equal((0, 0, 0), Backlog(metrics, "consumers"));
        Assert.Equal((0L, 0L), (metrics.Read("consumer_lag_latency"), metrics.Read("consumer_queueing_latency")));
    }

    [Fact]
    public async Task A_group_that_reads_lite_topics_has_its_backlog_in_their_parent()
    {
        await using var broker = await LiteConsumer.StartBrokerAsync();
        using var metrics = new MetricsListener(broker);
        await LiteConsumer.SendAsync(broker, "a", "one", "two", "three");
        await broker.AdvanceAsync(ms: 5);
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("a");
        var first = Assert.Single(await client.PoppedAsync(max: 1));
        Assert.Equal((3, 1, 2), Backlog(metrics, LiteConsumer.Group, LiteConsumer.Topic));
        Assert.Equal(Now - first.Record.StoreTimestamp, metrics.Read("consumer_lag_latency"));
        await client.AckedAsync(first);
        Assert.Equal((2, 0, 2), Backlog(metrics, LiteConsumer.Group, LiteConsumer.Topic));
    }

    [Fact]
    public async Task Without_a_member_nothing_of_a_group_is_in_flight()
    {
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        for (var i = 0; i < 3; i++) await broker.SentAsync("orders", $"m{i}");
        await broker.PulledAsync("orders");
        await broker.CommittedAsync("consumers", "orders", 0, 1);
        Assert.Equal((2, 0, 2), Backlog(metrics, "consumers"));
    }

    [Fact]
    public async Task A_group_that_pops_has_in_flight_what_it_did_not_acknowledge()
    {
        await using var broker = await StartAsync();
        using var metrics = new MetricsListener(broker);
        for (var i = 0; i < 6; i++) await broker.SentAsync("orders", $"m{i}");
        await broker.AdvanceAsync(ms: 5);
        var popped = await broker.PoppedAsync(PopHeader("orders", max: 4), 4);
        await broker.AckedAsync(popped[1]);

        Assert.Equal((5, 3, 2), Backlog(metrics, Group));
        Assert.Equal(Now - popped[0].Record.StoreTimestamp, metrics.Read("consumer_lag_latency"));
        foreach (var message in popped) await broker.AckedAsync(message);
        Assert.Equal((2, 0, 2), Backlog(metrics, Group));
    }

    [Fact]
    public async Task A_group_that_pops_in_order_has_its_last_messages_in_flight()
    {
        await using var broker = await StartAsync();
        using var metrics = new MetricsListener(broker);
        for (var i = 0; i < 5; i++) await broker.SentAsync("orders", $"m{i}");
        var popped = await broker.PoppedAsync(PopHeader("orders", max: 3) with { Order = true }, 3);
        Assert.Equal((5, 3, 2), Backlog(metrics, Group));
        await broker.AckedAsync(popped[0]);
        Assert.Equal((4, 2, 2), Backlog(metrics, Group));
    }

    [Fact]
    public async Task A_popped_message_that_comes_again_counts_as_its_topics_retry_and_the_revive_log_tells_how()
    {
        await using var broker = await StartAsync();
        using var metrics = new MetricsListener(broker);
        await broker.SentAsync("orders", "m");
        await broker.PoppedAsync(PopHeader("orders", invisibleMs: Brief), 1);
        Assert.Equal((1, 0), (Revive("in", "CK"), Revive("out", "CK")));
        Assert.Equal(
            "consumer_group=poppers put_status=PUT_OK revive_message_type=CK topic=orders", metrics.Labels("pop_revive_in_message_total"));

        await broker.PassInvisibleTimeAsync();
        Assert.Equal(1, metrics.Read("consumer_ready_messages", ("topic", "orders"), ("is_retry", true)));
        Assert.Equal(1, Revive("out", "CK"));
        Assert.Equal((1, 1, 1), (Revive("in", "CK"), Revive("in", "ACK"), Revive("out", "ACK")));
        Assert.Equal(1, metrics.Sum("pop_revive_retry_messages_total"));
        Assert.Equal("consumer_group=poppers put_status=PUT_OK topic=orders", metrics.Labels("pop_revive_retry_messages_total"));

        await broker.PoppedAsync(PopHeader("orders"), 1);
        Assert.Equal(1, metrics.Sum("messages_out_total", ("topic", "orders"), ("is_retry", false)));
        Assert.Equal(1, metrics.Sum("messages_out_total", ("topic", "orders"), ("is_retry", true)));

        long Revive(string direction, string type) => metrics.Sum($"pop_revive_{direction}_message_total", ("revive_message_type", type));
    }

    [Fact]
    public async Task What_a_full_disk_keeps_from_being_revived_is_the_revivers_lag()
    {
        var faults = new Faults.DiskFaults();
        await using var broker = await StartAsync(new Faults.FaultyDevice(new FileSystemDevice(), faults));
        using var metrics = new MetricsListener(broker);
        await broker.SentAsync("orders", "m");
        await broker.PoppedAsync(PopHeader("orders", invisibleMs: Brief), 1);
        // A full disk would also stop the dispatch of the check point.
        broker.Node.Store.WaitForDispatch();
        faults.IsFull = true;
        await broker.AdvanceAsync(Brief + GraceMs);
        await broker.AdvanceAsync(ms: 50);
        Assert.Equal(1, Lag());
        Assert.Equal(51, metrics.Collect("pop_revive_latency").Max(static queue => queue.Value));
        Assert.Equal(Enumerable.Range(0, 8), metrics.Collect("pop_revive_lag").Select(static queue => (int)queue.Labels["queue_id"]!));
        faults.IsFull = false;
        // A failed attempt is repeated one second later.
        await broker.AdvanceAsync(ms: 1000);
        await Eventually.TrueAsync("the reviver to catch up", () => Lag() == 0);

        long Lag() => metrics.Collect("pop_revive_lag").Sum(static queue => queue.Value);
    }

    private static (long Lag, long InFlight, long Ready) Backlog(MetricsListener metrics, string group, string topic = "orders")
    {
        long Read(string name) => metrics.Read(name, ("consumer_group", group), ("topic", topic), ("is_retry", false)) ?? -1;
        return (Read("consumer_lag_messages"), Read("consumer_inflight_messages"), Read("consumer_ready_messages"));
    }

    private static async Task<TestBroker> StartAsync(IStorageDevice? device = null)
    {
        var broker = await TestBroker.StartAsync(device: device);
        await broker.CreateGroupAsync();
        await broker.CreateTopicAsync("orders", queues: 1);
        return broker;
    }
}
