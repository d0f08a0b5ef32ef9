using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests;

/// <summary>Full disks, damaged files, crashes and deletions in a whole broker, each in its shortest form.</summary>
public sealed class RecoveryTests
{
    private const string FirstLogFile = "/store/commitlog/00000000000000000000";

    private PowerLossDevice _device = new();

    [Theory]
    [InlineData("")]
    [InlineData("config")]
    [InlineData("commitlog")]
    public async Task A_master_starts_on_a_full_disk_serves_pulls_and_takes_messages_when_there_is_room(string volume)
    {
        await using (var first = await StartAsync(_device)) await first.SentAsync("orders", "old", properties: Key("old"));
        _device.IsFullFor = path => path.Contains(volume, StringComparison.Ordinal);

        await using var broker = await StartAsync(_device);

        Assert.Equal(["old"], (await broker.PulledAsync("orders")).Select(TestBroker.Text));
        var refused = await broker.SendAsync("orders", "refused");
        Assert.Equal(ResponseCode.ServiceNotAvailable, refused.Code);
        Assert.Contains("the broker's disk is full", refused.Remark, StringComparison.Ordinal);
        _device.IsFullFor = null;
        await TakesAsync(broker, "new");
        Assert.Equal(["old", "new"], (await broker.ArrivedAsync("orders", 2)).Select(TestBroker.Text));
    }

    [Fact]
    public async Task Pops_in_a_deleted_topic_hide_nothing_in_the_new_one_after_a_kill()
    {
        // The timers stand still, so no background round notes the deletion.
        var time = new ManualTimeProvider(MessageClock.OfTest.GetUtcNow());
        await using (var first = await StartAsync(_device, time: time))
        {
            await PopTests.FillAsync(first, 2);
            await first.PoppedAsync(PopClient.PopHeader("orders"), 2);
            Assert.Equal(0, (await first.DeleteTopicAsync("orders")).Code);
            _device = _device.ProcessKilled();
        }

        await using var broker = await StartAsync(_device);
        await broker.SentAsync("orders", "new");

        Assert.Equal("new", Assert.Single(await broker.PoppedAsync(PopClient.PopHeader("orders"), 1)).Text);
    }

    [Fact]
    public async Task A_deletion_that_found_no_room_is_completed_by_its_repetition()
    {
        await using var broker = await StartAsync(_device);
        await broker.SentAsync("orders", "old");
        await broker.CommittedAsync("consumers", "orders", 0, 1);
        _device.IsFullFor = static _ => true;
        Assert.NotEqual(0, (await broker.DeleteTopicAsync("orders")).Code);

        _device.IsFullFor = null;
        Assert.Equal(0, (await broker.DeleteTopicAsync("orders")).Code);

        Assert.Equal((-1, 0), (broker.OffsetOf("orders", group: "consumers"), broker.Store.QueueBounds("orders", 0).Max));
    }

    [Fact]
    public async Task A_deletion_leaves_the_retry_topic_of_a_pulling_group_with_a_similar_name()
    {
        await using var broker = await StartAsync(_device);
        await broker.CommittedAsync("billing", "orders", 0, 0);
        await broker.CreateGroupAsync("billing_orders");
        await broker.SentAsync("%RETRY%billing_orders", "sent back");

        Assert.Equal(0, (await broker.DeleteTopicAsync("orders")).Code);

        Assert.Equal(["sent back"], (await broker.ArrivedAsync("%RETRY%billing_orders", 1)).Select(TestBroker.Text));
    }

    [Fact]
    public async Task The_newest_topic_survives_damage_to_its_table()
    {
        await using (var first = await StartAsync(_device)) await first.CreateTopicAsync("newest");
        using (var file = _device.Open("/store/config/topics.json", create: false)) file.Write(0, new byte[16]);

        await using var broker = await StartAsync(_device);

        Assert.NotNull(broker.Node.Tables.Topics.Find("newest"));
    }

    [Fact]
    public async Task A_retry_arrives_although_its_topic_found_no_room_in_the_table()
    {
        await using (var first = await StartAsync(_device))
        {
            await PopTests.FillAsync(first, 1);
            await first.CreateGroupAsync();
            await first.CreateTopicAsync("orders");
            _device.IsFullFor = static path => path.Contains("topics.json", StringComparison.Ordinal);
            await first.PoppedAsync(PopClient.PopHeader("orders", invisibleMs: 1), 1);
            await first.PassInvisibleTimeAsync();
            Assert.Equal(1, first.OffsetOf("orders"));
        }

        _device.IsFullFor = null;
        await using var broker = await StartAsync(_device);

        Assert.Equal("m0", Assert.Single(await broker.PoppedAsync(PopClient.PopHeader("orders"), 1)).Text);
    }

    [Fact]
    public async Task Messages_in_hand_do_not_block_the_ordered_queue_of_a_new_topic()
    {
        await using var broker = await StartAsync(_device);
        var ordered = PopClient.PopHeader("orders", invisibleMs: 600_000) with { Order = true };
        await broker.SentAsync("orders", "old");
        await broker.PoppedAsync(ordered, 1);

        Assert.Equal(0, (await broker.DeleteTopicAsync("orders")).Code);
        await broker.SentAsync("orders", "new");

        Assert.Equal("new", Assert.Single(await broker.PoppedAsync(ordered, 1)).Text);
    }

    [Fact]
    public async Task The_messages_of_a_damaged_check_point_come_again()
    {
        await using (var first = await StartAsync(_device))
        {
            await PopTests.FillAsync(first, 2);
            for (var i = 0; i < 2; i++) await first.PoppedAsync(PopClient.PopHeader("orders", max: 1), 1);
            _device = _device.ProcessKilled();
        }

        Flip(FirstLogFile, _device.Content(FirstLogFile)!.AsSpan().IndexOf("\"so\":"u8));
        await using var broker = await StartAsync(_device);

        Assert.Equal(["m0", "m1"], (await broker.PoppedAsync(PopClient.PopHeader("orders"), 2)).Select(static popped => popped.Text));
    }

    [Fact]
    public async Task A_timed_message_keeps_its_time_when_its_queue_entry_is_damaged()
    {
        await using (var first = await StartAsync(_device))
            await first.SentAsync("orders", "timed", properties: TestBroker.Properties(("TIMER_DELAY_SEC", "60")));

        // It would wait for centuries.
        Flip($"/store/consumequeue/{TopicNames.Timer}/0/00000000000000000000", 13);
        MessageClock.OfTest.Advance(ms: 61_000);
        await using var broker = await StartAsync(_device);

        Assert.Equal(["timed"], (await broker.ArrivedAsync("orders", 1)).Select(TestBroker.Text));
    }

    [Fact]
    public async Task A_slave_goes_on_following_a_master_whose_log_has_a_flipped_bit()
    {
        var port = FreePorts.Next();
        await using var slave = await StartAsync(new PowerLossDevice(), options => SlaveOf(port, options));
        await using (var first = await StartAsync(_device, options => MasterAt(port, options)))
        {
            await TakesAsync(first, "damaged");
            await first.SentAsync("orders", "sound");
        }

        Flip(FirstLogFile, _device.Content(FirstLogFile)!.AsSpan().IndexOf("damaged"u8));
        await using var master = await StartAsync(_device, options => MasterAt(port, options));

        await TakesAsync(master, "confirmed");
        Assert.Equal(master.Node.Store.MaxPhysicalOffset, slave.Node.Store.MaxPhysicalOffset);
    }

    [Fact]
    public async Task A_master_with_a_new_disk_keeps_the_topics_that_it_created_and_deletes_none_before_its_slave_is_back()
    {
        var (port, slaveDevice) = (FreePorts.Next(), new PowerLossDevice());
        await using (var firstSlave = await StartAsync(slaveDevice, options => SlaveOf(port, options)))
        await using (var first = await StartAsync(_device, options => MasterAt(port, options)))
        {
            await TakesAsync(first, "old");
            await Eventually.TrueAsync("the slave to know the topic", () => firstSlave.Node.Tables.Topics.Find("orders") is not null);
        }

        await using var master = await StartAsync(new PowerLossDevice(), options => MasterAt(port, options));
        await master.CreateTopicAsync("meanwhile");
        var deleted = await master.DeleteTopicAsync("orders");
        await using var slave = await StartAsync(slaveDevice, options => SlaveOf(port, options));
        await TakesAsync(master, "new");

        Assert.Equal(ResponseCode.ServiceNotAvailable, deleted.Code);
        await Eventually.TrueAsync("the slave to learn the new topic", () => slave.Node.Tables.Topics.Find("meanwhile") is not null);
        Assert.NotNull(master.Node.Tables.Topics.Find("meanwhile"));
    }

    private static string Key(string key) => TestBroker.Properties(("KEYS", key));

    private static BrokerOptions MasterAt(int port, BrokerOptions options) =>
        options with { Role = BrokerRole.SyncMaster, ListenPort = port, HaListenPort = port + 1 };

    private static BrokerOptions SlaveOf(int port, BrokerOptions options) =>
        options with { Role = BrokerRole.Slave, BrokerId = 1, HaMasterAddress = $"127.0.0.1:{port + 1}" };

    private static Task TakesAsync(TestBroker broker, string text) =>
        Eventually.TrueAsync($"the broker to take '{text}'", async () => (await broker.SendAsync("orders", text)).Code == 0);

    private static Task<TestBroker> StartAsync(
        PowerLossDevice device, Func<BrokerOptions, BrokerOptions>? change = null, TimeProvider? time = null) =>
        TestBroker.StartAsync(
            options => (change?.Invoke(options) ?? options) with
            {
                Store = TestBroker.StoreIn("/store") with { BootId = static () => "boot" },
            },
            device: device,
            time: time);

    private void Flip(string path, int at)
    {
        using var file = _device.Open(path, create: false);
        file.Write(at, [(byte)(_device.Content(path)![at] ^ 1)]);
    }
}
