using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>The zeros behind the end of a log that is synced often.</summary>
public sealed class ZeroedRoomTests
{
    private const int ManySyncs = 200;
    private const int StepBytes = 512 * 1024;

    private static readonly StoreOptions Large = Options with { CommitLogFileSizeBytes = 4 * StepBytes };

    [Theory]
    [InlineData(FlushMode.Sync, 20, false)]
    [InlineData(FlushMode.Sync, ManySyncs, true)]
    [InlineData(FlushMode.Async, ManySyncs, false)]
    internal async Task Only_a_log_whose_senders_often_wait_for_the_disk_takes_room_in_advance(FlushMode flush, int syncs, bool takesRoom)
    {
        var device = new PowerLossDevice();
        // Without small files of queues and index, which would count too.
        var options = Large with { Flush = flush, IndexEnabled = false, ConsumeQueueFileSizeBytes = 20 * 1000 };
        await using (var store = await OpenAsync(device, options)) await StoreManyAsync(store, syncs);

        Assert.Equal(takesRoom, device.AllocatedBytes >= StepBytes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Zeros_replace_no_message_of_concurrent_senders_and_a_loss_of_power_takes_none(int seed)
    {
        var device = new PowerLossDevice(seed);
        // The senders fill several files, each in two steps.
        var options = Large with { CommitLogFileSizeBytes = StepBytes * 3 / 2, ConsumeQueueFileSizeBytes = 20 * 1000 };
        List<string>[] sent;
        await using (var store = await OpenAsync(device, options))
        {
            sent = await Task.WhenAll(Enumerable.Range(0, 3).Select(queue => Task.Run(() => StoreManyAsync(store, 400, queue, 1500))));
            device.PowerOff();
        }

        await using var again = await OpenAsync(device.PowerCycle(), options with { BootId = static () => "boot-2" });
        for (var queue = 0; queue < sent.Length; queue++) Assert.Equal(sent[queue], again.Bodies(queueId: queue));
    }

    [Fact]
    public async Task A_failed_write_of_zeros_fails_no_message()
    {
        var device = new PowerLossDevice();
        await using var store = await OpenAsync(device, Large);
        var writes = 0;
        device.FailWrite = path =>
            path == FirstLogFile && Thread.CurrentThread.Name == "store-flush" && Interlocked.Increment(ref writes) > 0;

        var sent = await StoreManyAsync(store, ManySyncs);

        await Eventually.TrueAsync("the zeros to be refused", () => Volatile.Read(ref writes) > 0);
        await store.SeesAsync(ManySyncs);
        Assert.Equal(sent, store.Bodies());
        Assert.False(store.IsPoisoned);
    }

    [Fact]
    public async Task A_log_that_was_cut_keeps_what_comes_after_the_cut()
    {
        await using var store = await OpenAsync(new PowerLossDevice(), Large);
        var first = await store.StoreAsync(Message("first"));
        await StoreManyAsync(store, ManySyncs, 0, 1500);

        await store.TruncateAsync(first.EndOffset);
        var sent = await StoreManyAsync(store, 500, 0, 1500);

        await store.SeesAsync(1 + sent.Count);
        Assert.Equal(["first", .. sent], store.Bodies());
    }

    private static async Task<List<string>> StoreManyAsync(MessageStore store, int count, int queueId = 0, int bytes = 10)
    {
        var bodies = Enumerable.Range(0, count).Select(i => $"{i}".PadRight(bytes, 'x')).ToList();
        foreach (var body in bodies) await store.StoreAsync(Message(body, queueId: queueId));
        return bodies;
    }
}
