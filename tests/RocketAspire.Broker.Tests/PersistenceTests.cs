using RocketAspire.Broker.Replication;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Store;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

public sealed class PersistenceTests : TemporaryFolderCase
{
    [Fact]
    public async Task A_created_topic_is_on_disk_before_the_answer()
    {
        await using var broker = await TestBroker.StartAsync(folder: Folder);
        await broker.CreateTopicAsync("orders");
        Assert.Contains("orders", SavedTopics().Keys);
        await broker.SentAsync("auto", "x");
        Assert.Contains("auto", SavedTopics().Keys);
        await broker.PutGroupAsync(new() { GroupName = "consumers" });
        Assert.Contains(
            "consumers",
            SubscriptionGroupAndVersion.Decode(LiveFile.Bytes(Config("subscriptionGroup.json"))).Groups.Keys
        );
    }

    [Fact]
    public async Task Everything_is_there_again_after_a_restart()
    {
        await using (var broker = await TestBroker.StartAsync(folder: Folder))
        {
            await broker.SentAsync("orders", "x");
            await broker.CommittedAsync("consumers", "orders", 0, 1);
            await broker.PutGroupAsync(new() { GroupName = "consumers", RetryMaxTimes = 7 });
        }

        Assert.False(File.Exists(Folder["store/abort"]));
        await using var again = await TestBroker.StartAsync(folder: Folder);
        Assert.Equal("x", TestBroker.Text(Assert.Single(await again.PulledAsync("orders"))));
        Assert.Equal(1, again.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 0));
        Assert.Equal(7, again.Node.Tables.Groups.Peek("consumers")!.RetryMaxTimes);
    }

    [Fact]
    public async Task Offsets_are_written_every_few_seconds_without_a_stop()
    {
        await using var broker = await TestBroker.StartAsync(
            static o => o with { FlushConsumerOffsetInterval = TimeSpan.FromMilliseconds(20) },
            Folder
        );
        await broker.CommittedAsync("consumers", "orders", 2, 17);
        await Eventually.TrueAsync("consumerOffset.json to be written", () => File.Exists(Config("consumerOffset.json")));
        Assert.Equal("{\"offsetTable\":{\"orders@consumers\":{\"2\":17}}}", LiveFile.Text(Config("consumerOffset.json")));
    }

    [Fact]
    public async Task Apaches_files_with_bare_keys_are_read()
    {
        await using (var first = await TestBroker.StartAsync(folder: Folder))
        {
            await first.SentAsync("orders", "later", properties: TestBroker.Properties(("DELAY", "3")));
            for (var i = 0; i < 24; i++) await first.SentAsync("orders", "order", queueId: i % 2);
        }

        File.WriteAllText(
            Config("consumerOffset.json"),
            "{\n\t\"offsetTable\":{\n\t\t\"orders@consumers\":{0:12,1:7\n\t\t}\n\t}\n}"
        );
        File.WriteAllText(Config("delayOffset.json"), "{\n\t\"offsetTable\":{3:1\n\t}\n}");
        await using var broker = await TestBroker.StartAsync(folder: Folder);
        Assert.Equal(
            (12, 7),
            (
                broker.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 0),
                broker.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 1)
            )
        );
        Assert.Equal(1, broker.Node.Tables.DelayOffsets.Get(3));
    }

    /// <summary>A slave copies its master's progress, and may become a master without the last messages.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Delay_progress_beyond_the_log_neither_skips_nor_repeats_a_message(bool rebuildsQueues, bool hadSlave)
    {
        await using (var first = await TestBroker.StartAsync(folder: Folder))
        {
            await first.SentAsync("orders", "old", properties: TestBroker.Properties(("DELAY", "1")));
            await first.AdvanceAsync(ms: 1000);
        }

        File.WriteAllText(Config("delayOffset.json"), """{"offsetTable":{"1":10}}""");
        if (rebuildsQueues) Directory.Delete(Folder["store/consumequeue"], recursive: true);
        if (hadSlave)
        {
            using var state = new ReplicationStateFile(ReplicationStateFile.In(Folder["store/config"], new FileSystemDevice()));
            await state.UpdateAsync(static now => now with { KnownSlaves = [1] }, Ct);
        }

        await using var broker = await TestBroker.StartAsync(folder: Folder);

        await broker.SentAsync("orders", "new", properties: TestBroker.Properties(("DELAY", "1")));
        await broker.AdvanceAsync(ms: 1000);

        Assert.Equal(["old", "new"], (await broker.PulledAsync("orders")).Select(TestBroker.Text));
    }

    [Fact]
    public async Task A_table_that_can_not_be_read_stops_the_start_in_one_line()
    {
        Directory.CreateDirectory(Folder["store/config"]);
        File.WriteAllText(Config("topics.json"), "{broken");
        var e = await Assert.ThrowsAsync<StoreException>(() => TestBroker.StartAsync(folder: Folder));
        Assert.StartsWith("config/topics.json can't be read: ", e.Message, StringComparison.Ordinal);

        // The folder is free again.
        File.Delete(Config("topics.json"));
        await using var broker = await TestBroker.StartAsync(folder: Folder);
        await broker.SentAsync("orders", "x");
    }

    [Fact]
    public async Task With_SYNC_FLUSH_the_answer_waits_for_the_device()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(TestBroker.WithSyncFlush, device: device);
        await broker.CreateTopicAsync("orders");
        device.Block();
        var send = broker.SendAsync("orders", "slow");
        await Eventually.TrueAsync("the log to be flushed", () => device.Waiting > 0);
        Assert.False(send.IsCompleted);

        // Who doesn't want to wait, doesn't.
        Assert.Equal(0, (await broker.SendAsync("orders", "hasty", properties: TestBroker.Properties(("WAIT", "false")))).Code);
        Assert.False(send.IsCompleted);
        device.Release();
        Assert.Equal(0, (await send).Code);
        await broker.ArrivedAsync("orders", 2);
    }

    [Fact]
    public async Task A_device_that_is_too_slow_is_told_as_stored_but_not_safe()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(
            static o => o with { SyncFlushTimeout = TimeSpan.FromMilliseconds(50), Store = o.Store with { Flush = FlushMode.Sync } },
            device: device
        );
        await broker.CreateTopicAsync("orders");
        device.Block();
        var response = await broker.SendAsync("orders", "slow");
        device.Release();
        Assert.Equal(ResponseCode.FlushDiskTimeout, response.Code);
        Assert.NotNull(response.ExtFields["msgId"]);
    }

    [Fact]
    public async Task After_a_failed_sync_nothing_is_reported_as_stored()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(TestBroker.WithSyncFlush, device: device);
        await broker.CreateTopicAsync("orders");
        // Otherwise the sync of the term's marker may be the one that fails.
        await Eventually.TrueAsync("the log to be synced", () => broker.Node.Store.FlushedOffset == broker.Node.Store.MaxPhysicalOffset);
        device.FailFlushes = true;
        // In the log, and maybe on disk: not refused, but not known to be stored either.
        Assert.Equal(ResponseCode.SystemError, (await broker.SendAsync("orders", "x")).Code);
        device.FailFlushes = false;
        Assert.Equal(ResponseCode.ServiceNotAvailable, (await broker.SendAsync("orders", "y")).Code);
        Assert.Matches(
            "^the log in .+commitlog could not be synced to its disk, and nothing is stored until a restart$",
            broker.Node.StoreProblem
        );
        Assert.Equal(broker.Node.StoreProblem, await broker.TroubleAsync("storeProblem"));
    }

    private string Config(string name) => Folder[Path.Combine("store", "config", name)];

    private IReadOnlyDictionary<string, TopicConfig> SavedTopics() =>
        TopicConfigAndVersion.Decode(LiveFile.Bytes(Config("topics.json"))).TopicConfigTable;
}
