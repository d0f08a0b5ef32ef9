using System.Text;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Store;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests;

/// <summary>With ASYNC_FLUSH, the power fails after the broker has saved progress, and before the log's next regular sync.</summary>
public sealed class ProgressDurabilityTests
{
    /// <summary>A seed decides which unsynced bytes survive.</summary>
    public static TheoryData<int> Seeds => [1, 2, 3];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_saved_offset_hides_no_message_that_is_sent_after_the_restart(int seed)
    {
        var device = new PowerLossDevice(seed);
        await using (var broker = await StartAsync(device, "boot-1"))
        {
            await PopTests.FillAsync(broker, 5);
            await broker.CommittedAsync(PopClient.Group, "orders", 0, 5);
            await SavedAsync(device, "consumerOffset.json", ":5}");
            device.PowerOff();
        }

        await using var again = await StartAsync(device.PowerCycle(), "boot-2");

        Assert.InRange(again.OffsetOf("orders"), -1, (await again.SentAsync("orders", "new")).QueueOffset);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_delayed_message_that_was_on_the_disk_is_not_lost_with_its_delivery(int seed)
    {
        var device = new PowerLossDevice(seed);
        await using (var first = await StartAsync(device, "boot-1"))
            await first.SentAsync("orders", "later", properties: TestBroker.Properties(("DELAY", "1")));
        await using (var broker = await StartAsync(device, "boot-1"))
        {
            await broker.AdvanceAsync(ms: 1000);
            await SavedAsync(device, "delayOffset.json", ":1}");
            device.PowerOff();
        }

        await using var again = await StartAsync(device.PowerCycle(), "boot-2");
        await again.AdvanceAsync(ms: 1000);

        Assert.Contains("later", (await again.PulledAsync("orders")).Select(TestBroker.Text));
    }

    private static Task SavedAsync(PowerLossDevice device, string file, string text) => Eventually.TrueAsync(
        $"{text} in {file}",
        () => Encoding.UTF8.GetString(device.PowerCycle().Content("/store/config/" + file) ?? []).Contains(text, StringComparison.Ordinal));

    private static Task<TestBroker> StartAsync(PowerLossDevice device, string boot) => TestBroker.StartAsync(
        options => options with
        {
            FlushConsumerOffsetInterval = TimeSpan.FromMilliseconds(20),
            FlushDelayOffsetInterval = TimeSpan.FromMilliseconds(20),
            Store = TestBroker.StoreIn("/store") with { Flush = FlushMode.Async, FlushIntervalMs = 3_600_000, BootId = () => boot },
        },
        device: device);
}
