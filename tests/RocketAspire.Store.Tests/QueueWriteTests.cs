using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class QueueWriteTests
{
    private static readonly StoreOptions Large = Options with
    {
        CommitLogFileSizeBytes = 1 << 20,
        ConsumeQueueFileSizeBytes = 20 * 10_000,
        Flush = FlushMode.Async,
    };

    [Fact]
    public async Task Many_entries_share_a_write_and_each_is_read_at_once()
    {
        var device = new PowerLossDevice();
        await using var store = await OpenAsync(device, Large);
        var writes = 0;
        device.FailWrite = path =>
        {
            if (path.Contains("consumequeue", StringComparison.Ordinal)) Interlocked.Increment(ref writes);
            return false;
        };
        for (var i = 1; i <= 1000; i++)
        {
            store.AppendOk(Message($"m{i}"));
            if (i % 100 == 0) await store.SeesAsync(i);
        }

        Assert.Equal(Enumerable.Range(1, 1000).Select(static i => $"m{i}"), store.Bodies());
        Assert.InRange(writes, 1, 5);
    }

    [Fact]
    public async Task A_killed_process_leaves_what_a_start_needs_to_make_the_missing_entries()
    {
        for (var messages = 1; messages <= 700; messages += 77)
        {
            var device = new PowerLossDevice();
            var store = await OpenAsync(device, Large);
            for (var i = 0; i < messages; i++) store.AppendOk(Message($"m{i}", queueId: i % 3));
            for (var queue = 0; queue < 3; queue++) await store.SeesAsync((messages + 2 - queue) / 3, queueId: queue);
            var picture = store.Picture();
            var disk = device.ProcessKilled();
            await store.DisposeAsync();

            await using var again = await OpenAsync(disk, Large);
            Assert.Equal(picture, again.Picture());
        }
    }

    [Fact]
    public async Task A_cut_takes_entries_that_are_in_memory_and_the_next_messages_follow_on_the_others()
    {
        await using var store = await OpenAsync(new PowerLossDevice(), Large);
        var ends = Enumerable.Range(0, 300).Select(i => store.AppendOk(Message($"m{i}")).EndOffset).ToList();
        await store.SeesAsync(300);
        foreach (var left in (int[])[299, 250, 204, 203, 100])
        {
            await store.TruncateAsync(ends[left - 1]);
            await store.SeesAsync(left);
            Assert.Equal(left, store.AppendOk(Message("next")).QueueOffset);
            await store.SeesAsync(left + 1);
            Assert.Equal([.. Enumerable.Range(0, left).Select(static i => $"m{i}"), "next"], store.Bodies());
        }
    }
}
