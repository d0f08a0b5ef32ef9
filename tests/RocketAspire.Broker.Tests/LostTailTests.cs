using System.Text;
using RocketAspire.Broker.Tests.Lite;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests;

/// <summary>A master opens with an earlier state of its log, and with the progress that its groups made later.</summary>
public sealed class LostTailTests
{
    private const string Offsets = "/store/config/consumerOffset.json";
    private const string Orders = "/store/config/consumerOrderInfo.json";

    [Theory]
    [InlineData(null, 2)]
    [InlineData("4.9", 5)]
    [InlineData("5.3", 5)]
    [InlineData("5.5", 5)]
    public async Task Only_the_engine_lowers_an_offset_beyond_its_queue(string? release, long expected)
    {
        var device = await LoseTailAsync(release, async broker =>
        {
            await broker.CommittedAsync(Group, "orders", 0, 5);
            await broker.CommittedAsync("slow", "orders", 0, 1);
        });
        using var logs = new CollectedLogs();

        await using var master = await StartAsync(device, release, logs);

        Assert.Equal((expected, 1), (master.OffsetOf("orders"), master.OffsetOf("orders", group: "slow")));
        Assert.Equal(release is null, logs.Contains("is skipped: orders@poppers queue 0 from 5 to 2"));
        Assert.False(logs.Contains("orders@slow"));
    }

    [Fact]
    public async Task A_second_crash_does_not_bring_the_old_offset_back()
    {
        var device = await LoseTailAsync(null, static broker => broker.CommittedAsync(Group, "orders", 0, 5));
        await using (var master = await StartAsync(device))
        {
            await PopTests.FillAsync(master, 5);
            await master.Store.WaitFlushedAsync(master.Store.MaxPhysicalOffset, TestBroker.Long, Ct);
            device.PowerOff();
        }

        await using var again = await StartAsync(device.PowerCycle());

        Assert.Equal((2, 7), (again.OffsetOf("orders"), again.Store.QueueBounds("orders", 0).Max));
    }

    [Fact]
    public async Task A_master_that_cannot_save_the_offsets_starts_and_takes_messages_once_it_can()
    {
        var device = await LoseTailAsync(null, static broker => broker.CommittedAsync(Group, "orders", 0, 5));
        device.IsFullFor = static path => path.StartsWith(Offsets, StringComparison.Ordinal);

        await using var master = await StartAsync(device);

        Assert.Equal(2, (await master.PulledAsync("orders")).Count);
        Assert.Equal(ResponseCode.ServiceNotAvailable, (await master.SendAsync("orders", "new")).Code);
        device.IsFullFor = null;
        await Eventually.TrueAsync("the master to open", () => master.Node.Replication.Writes.AcceptsWrites(out _));
        Assert.Contains(":2}", Encoding.UTF8.GetString(device.Content(Offsets)!), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Queues_that_are_built_from_the_log_again_do_not_count_as_short()
    {
        var device = new PowerLossDevice();
        await using (var first = await StartAsync(device))
        {
            await PopTests.FillAsync(first, 5);
            await first.CommittedAsync(Group, "orders", 0, 5);
        }

        device.DeleteDirectory("/store/consumequeue");
        await using var master = await StartAsync(device);

        Assert.Equal(5, master.OffsetOf("orders"));
    }

    [Fact]
    public async Task One_warning_covers_a_thousand_topics()
    {
        var device = await LoseTailAsync(null, static broker =>
        {
            for (var i = 0; i < 4000; i++) broker.Node.Tables.ConsumerOffsets.Commit(Group, $"topic{i / 4}", i % 4, 3);
            return Task.CompletedTask;
        });
        using var logs = new CollectedLogs();

        await using var master = await StartAsync(device, logs: logs);

        Assert.Equal(0, master.OffsetOf("topic999", queueId: 3));
        var warning = Assert.Single(logs.Warnings, static line => line.Contains("lowered", StringComparison.Ordinal));
        Assert.EndsWith("and 3950 more", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_group_that_pops_gets_the_messages_in_the_lost_places(bool isOrdered)
    {
        var header = PopHeader("orders", queueId: 0) with { Order = isOrdered };
        var device = await LoseTailAsync(null, async broker =>
        {
            foreach (var message in await broker.PoppedAsync(header, 5)) await broker.AckedAsync(message);
        });
        await using var master = await StartAsync(device);

        await master.SentAsync("orders", "new");

        Assert.Equal(["new"], (await master.PoppedAsync(header, 1)).Select(static message => message.Text));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task Lost_messages_in_hand_neither_hide_nor_acknowledge_new_ones(bool isOrdered, bool knowsOrders)
    {
        var header = PopHeader("orders", queueId: 0) with { Order = isOrdered };
        List<Popped> popped = [];
        var device = await LoseTailAsync(null, async broker =>
        {
            foreach (var kept in await broker.PoppedAsync(header with { MaxMsgNums = 2 }, 2)) await broker.AckedAsync(kept);
            popped = await broker.PoppedAsync(header, 3);
        });
        if (!knowsOrders) device.DeleteFile(Orders);
        await using var master = await StartAsync(device);
        await master.AdvanceAsync(ms: 1000);
        await master.SentAsync("orders", "new");

        foreach (var lost in popped) await master.AckAsync(lost);

        Assert.Equal(["new"], (await master.PoppedAsync(header, 1)).Select(static message => message.Text));
    }

    [Fact]
    public async Task A_lite_topic_delivers_the_messages_in_the_lost_places()
    {
        var device = await LoseTailAsync(null, static async broker =>
        {
            await LiteConsumer.CreateTopicAsync(broker);
            await LiteConsumer.CreateGroupAsync(broker);
            await LiteConsumer.SendAsync(broker, "anna", "lost");
            var before = new LiteConsumer(broker);
            await before.SubscribeAsync("anna");
            await before.AckedAsync(Assert.Single(await before.PoppedAsync()));
        });
        await using var master = await StartAsync(device);
        await LiteConsumer.CreateTopicAsync(master);
        await LiteConsumer.CreateGroupAsync(master);
        var client = new LiteConsumer(master);

        await LiteConsumer.SendAsync(master, "anna", "new");
        await client.SubscribeAsync("anna");

        Assert.Equal(["new"], await client.TextsAsync());
    }

    /// <summary>A disk with the first two of five messages, and with the progress of the consumers that had all five.</summary>
    private static async Task<PowerLossDevice> LoseTailAsync(string? release, Func<TestBroker, Task> consume)
    {
        var whole = new PowerLossDevice();
        await using (var first = await StartAsync(whole, release))
        {
            await first.CreateGroupAsync();
            await first.CreateGroupAsync("slow");
            await PopTests.FillAsync(first, 2);
        }

        var shortened = whole.PowerCycle();
        await using (var second = await StartAsync(whole, release))
        {
            await PopTests.FillAsync(second, 3);
            await consume(second);
        }

        foreach (var path in (string[])[Offsets, Orders])
        {
            if (whole.Content(path) is not { } content) continue;
            using var file = shortened.Open(path, create: true);
            file.SetLength(0);
            file.Write(0, content);
            file.Flush();
        }

        shortened.FlushDirectory("/store/config");
        return shortened;
    }

    private static Task<TestBroker> StartAsync(PowerLossDevice device, string? release = null, CollectedLogs? logs = null) =>
        TestBroker.StartAsync(
            options => options with
            {
                BehaveLike = Releases.ReleaseBroker.Read(release, out _, "brokerName=broker-a")!.BehaveLike,
                FlushConsumerOffsetInterval = TimeSpan.FromHours(1),
                Store = TestBroker.StoreIn("/store"),
            },
            device: device, loggerFactory: logs);
}
