using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests.Popping;

public sealed class PopRestartTests : TemporaryFolderCase
{
    [Fact]
    public async Task Invisible_messages_stay_invisible_over_a_restart_and_receipts_stay_good()
    {
        List<Popped> popped;
        await using (var broker = await PopTests.StartAsync(folder: Folder))
        {
            await PopTests.FillAsync(broker, 6);
            popped = await broker.PoppedAsync(PopHeader("orders", max: 4, invisibleMs: Brief));
            await broker.AckedAsync(popped[1]);
        }

        await using var again = await PopTests.StartAsync(folder: Folder);
        Assert.Equal(["m4", "m5"], (await again.PoppedAsync(PopHeader("orders"))).Select(static m => m.Text));
        await again.AckedAsync(popped[0]);
        await again.AckedAsync(popped[2]);
        await again.PassInvisibleTimeAsync();
        var back = Assert.Single(await again.PoppedAsync(PopHeader("orders"), 1));
        Assert.Equal(("m3", 1), (back.Text, back.Record.ReconsumeTimes));
        Assert.Equal(ResponseCode.PollingTimeout, (await again.PopAsync(PopHeader("orders"))).Code);
    }

    [Fact]
    public async Task What_was_done_behind_a_message_that_takes_long_does_not_come_again_after_a_restart()
    {
        await using (var broker = await PopTests.StartAsync(folder: Folder))
        {
            await PopTests.FillAsync(broker, 6);
            var slow = Assert.Single(await broker.PoppedAsync(PopHeader("orders", max: 1)));
            foreach (var message in await broker.PoppedAsync(PopHeader("orders", max: 4))) await broker.AckedAsync(message);
            await broker.ChangedAsync(slow, 60_000);
        }

        await using var again = await PopTests.StartAsync(folder: Folder);
        Assert.Equal(["m5"], (await again.PoppedAsync(PopHeader("orders"))).Select(static m => m.Text));
        Assert.Equal(0, again.OffsetOf("orders"));
    }

    [Fact]
    public async Task Time_that_passes_while_the_broker_is_down_counts()
    {
        await using (var broker = await PopTests.StartAsync(folder: Folder))
        {
            await PopTests.FillAsync(broker, 2);
            await broker.PoppedAsync(PopHeader("orders", invisibleMs: Brief), 2);
        }

        MessageClock.OfTest.Advance(Brief + GraceMs);
        await using var again = await PopTests.StartAsync(folder: Folder);
        Assert.Equal(["m0", "m1"], (await again.PoppedAsync(PopHeader("orders"), 2)).Select(static m => m.Text));
    }

    [Fact]
    public async Task What_is_done_is_not_read_again_at_the_next_start()
    {
        await using (var broker = await PopTests.StartAsync(folder: Folder))
        {
            await PopTests.FillAsync(broker, 10);
            foreach (var message in await broker.PoppedAsync(PopHeader("orders"), 10)) await broker.AckedAsync(message);
        }

        await using var again = await PopTests.StartAsync(folder: Folder);
        Assert.Equal(10, again.OffsetOf("orders"));
        var revive = PopTopics.ReviveLog("DefaultCluster");
        var (topic, queue) = Assert.Single(again.Store.Queues, q => q.Topic == revive);
        Assert.Equal(
            again.Store.QueueBounds(topic, queue).Max,
            again.Node.Tables.ConsumerOffsets.Query(PopTopics.ReviveGroup, topic, queue)
        );
    }

    /// <summary>
    /// Power goes at some moment of a life of pops, acknowledgements and returns: whatever the log still holds comes to the group.
    /// </summary>
    [Theory]
    [InlineData(FlushMode.Sync)]
    [InlineData(FlushMode.Async)]
    internal async Task No_message_is_lost_for_a_group_when_power_goes(FlushMode flush)
    {
        for (var seed = 1; seed <= 3; seed++)
        {
            var device = new PowerLossDevice(seed);
            using var folder = new TemporaryFolder();
            var random = new Random(seed);
            var consumed = new HashSet<string>();
            for (var life = 1; life <= 3; life++)
            {
                await using var broker = await StartAsync(device, folder, flush, $"boot-{life}");
                for (var i = 0; i < 10; i++) await broker.SentAsync("orders", $"m{life}-{i}");
                for (var i = 0; i < 4; i++)
                {
                    await ConsumeAsync(broker, random, consumed);
                    if (random.Next(2) == 0) await broker.AdvanceAsync(GraceMs);
                }

                device.PowerOff();
                device = device.PowerCycle();
            }

            await using var last = await StartAsync(device, folder, flush, "boot-last");
            var (min, max) = last.Store.QueueBounds("orders", 0);
            var stored = Enumerable.Range((int)min, (int)(max - min)).Select(offset => TestBroker.Text(
                MessageRecordCodec.DecodeAll(last.Store.ReadQueue("orders", 0, offset, 1, int.MaxValue, null).Body)[0])).ToHashSet();
            await last.PassInvisibleTimeAsync();
            await Eventually.TrueAsync($"all messages came, seed {seed}", async () =>
            {
                await ConsumeAsync(last, null, consumed);
                return stored.IsSubsetOf(consumed);
            });
        }
    }

    [Fact]
    public async Task A_group_does_not_pass_over_messages_whose_check_point_is_lost_with_the_logs_end()
    {
        var device = new PowerLossDevice(5);
        await using (var broker = await StartAsync(device, Folder, FlushMode.Async, "boot-1")) await PopTests.FillAsync(broker, 5);
        // The timers stand still, because each save of the offsets syncs the log.
        var timers = new ManualTimeProvider(MessageClock.OfTest.GetUtcNow());
        await using (var broker = await StartAsync(device, Folder, FlushMode.Async, "boot-2", flushIntervalMs: 3_600_000, timers))
        {
            await broker.CreateGroupAsync("others");
            foreach (var message in await broker.PoppedAsync(PopHeader("orders", group: "others")))
                await broker.AckedAsync(message, "others");
            await broker.AdvanceAsync(ms: 0);
            await broker.AdvanceAsync(ms: 20);
            await Eventually.TrueAsync("the offsets are written", () =>
                Encoding.UTF8.GetString(device.PowerCycle().Content(Folder["store/config/consumerOffset.json"]) ?? []) is var json
                && System.Text.RegularExpressions.Regex.IsMatch(json, @"orders@others"":\{""?0""?:5\}")
            );
            await broker.PoppedAsync(PopHeader("orders"));
            await broker.AdvanceAsync(ms: 0);
            Assert.Equal(0, broker.OffsetOf("orders"));
            device.PowerOff();
        }

        await using var again = await StartAsync(device.PowerCycle(), Folder, FlushMode.Async, "boot-3");
        Assert.Equal(5, again.OffsetOf("orders", group: "others"));
        Assert.Equal(5, (await again.PoppedAsync(PopHeader("orders"))).Count);
        Assert.Equal(ResponseCode.PollingTimeout, (await again.PopAsync(PopHeader("orders", group: "others"))).Code);
    }

    /// <summary>Pops some and acknowledges every other one, or all.</summary>
    private static async Task ConsumeAsync(TestBroker broker, Random? random, HashSet<string> consumed)
    {
        var response = await broker.PopAsync(
            PopHeader("orders", max: 1 + (random?.Next(5) ?? 9), invisibleMs: random?.Next(2) == 0 ? Brief : 1)
        );
        if (response.Code != ResponseCode.Success) return;
        foreach (var message in Read(response))
        {
            if (random?.Next(2) == 0) continue;
            await broker.AckedAsync(message);
            consumed.Add(message.Text);
        }
    }

    private static async Task<TestBroker> StartAsync(
        IStorageDevice device,
        TemporaryFolder folder,
        FlushMode flush,
        string boot,
        int flushIntervalMs = 30,
        TimeProvider? time = null
    )
    {
        var broker = await TestBroker.StartAsync(
            o =>
                o with
                {
                    FlushConsumerOffsetInterval = TimeSpan.FromMilliseconds(20),
                    Store = o.Store with { Flush = flush, FlushIntervalMs = flushIntervalMs, BootId = () => boot },
                },
            folder,
            device,
            time
        );
        await broker.CreateGroupAsync();
        await broker.CreateTopicAsync("orders", queues: 1);
        return broker;
    }
}
