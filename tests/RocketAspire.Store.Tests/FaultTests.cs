using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class FaultTests
{
    private readonly PowerLossDevice _device = new();

    [Fact]
    public async Task A_failed_sync_poisons_the_log_but_what_was_confirmed_is_still_read()
    {
        var store = await OpenAsync(_device);
        await store.StoreAsync(Message("safe"));
        await store.SeesAsync(1);
        _device.FailFlush = static path => path.Contains("commitlog", StringComparison.Ordinal);

        var lost = store.AppendOk(Message("lost"));
        await Assert.ThrowsAsync<StorePoisonedException>(() =>
            store.WaitFlushedAsync(lost.EndOffset, TimeSpan.FromSeconds(20), CancellationToken.None).AsTask()
        );

        // The next sync would succeed without having written anything: it must not be asked.
        _device.FailFlush = null;
        await Assert.ThrowsAsync<StorePoisonedException>(() =>
            store.WaitFlushedAsync(lost.EndOffset, TimeSpan.FromSeconds(20), CancellationToken.None).AsTask()
        );
        await Eventually.TrueAsync("appends to be refused", () => store.Append(Message("more")).Status == AppendStatus.Poisoned);
        Assert.Equal(lost.PhysicalOffset, store.FlushedOffset);
        Assert.Equal(["safe"], store.Bodies());
        await store.DisposeAsync();
        Assert.True(_device.FileExists("/store/abort"));

        _device.PowerOff();
        await using var again = await OpenAsync(_device.PowerCycle());
        Assert.Equal("safe", again.Bodies()[0]);
    }

    [Fact]
    public async Task With_async_flush_a_failed_sync_poisons_too()
    {
        await using var store = await OpenAsync(_device, Options with { Flush = FlushMode.Async });
        _device.FailFlush = static path => path.Contains("commitlog", StringComparison.Ordinal);

        store.AppendOk(Message("one"));

        await Eventually.TrueAsync("appends to be refused", () => store.Append(Message("more")).Status == AppendStatus.Poisoned);
    }

    [Fact]
    public async Task A_failed_write_leaves_nothing_behind_and_the_next_one_works()
    {
        await using var store = await OpenAsync(_device);
        var before = await store.StoreAsync(Message("before"));
        _device.FailWrite = static path => path == FirstLogFile;

        Assert.Equal(AppendStatus.WriteFailed, store.Append(Message("never")).Status);

        _device.FailWrite = null;
        Assert.Equal(before.EndOffset, store.MaxPhysicalOffset);
        Assert.True(_device.Content(FirstLogFile)!.AsSpan((int)before.EndOffset).IndexOfAnyExcept((byte)0) < 0);
        Assert.Equal(1, (await store.StoreAsync(Message("after"))).QueueOffset);
        await store.SeesAsync(2);
        Assert.Equal(["before", "after"], store.Bodies());
    }

    [Fact]
    public async Task A_full_disk_is_a_status_and_room_lets_appends_go_on()
    {
        await using var store = await OpenAsync(_device);
        await store.StoreAsync(Message("one"));
        await store.SeesAsync(1);
        _device.CapacityBytes = 0;

        Assert.Equal(AppendStatus.DiskFull, store.Append(Message("two")).Status);
        Assert.Equal(AppendStatus.DiskFull, store.Append(Message("two")).Status);

        _device.CapacityBytes = long.MaxValue;
        await store.StoreAsync(Message("three"));
        await store.SeesAsync(2);
        Assert.Equal(["one", "three"], store.Bodies());
    }

    [Fact]
    public async Task Queues_that_cannot_be_written_catch_up_when_they_can()
    {
        await using var store = await OpenAsync(_device);
        await store.StoreAsync(Message("one"));
        await store.SeesAsync(1);
        _device.FailWrite = static path => path.Contains("consumequeue", StringComparison.Ordinal);

        await store.StoreAsync(Message("two"));
        await store.StoreAsync(Message("three", queueId: 1));
        _device.FailWrite = null;

        await store.SeesAsync(2);
        await store.SeesAsync(1, queueId: 1);
        Assert.Equal(["one", "two"], store.Bodies());
    }

    [Fact]
    public async Task Queues_that_a_checkpoint_could_not_write_are_written_by_a_later_one()
    {
        var options = Options with { CheckpointIntervalMs = 1 };
        await using var store = await OpenAsync(_device, options);
        var failures = 0;
        _device.FailWrite = path => path.Contains("consumequeue", StringComparison.Ordinal) && Interlocked.Increment(ref failures) > 0;
        await store.StoreAsync(Message("one"));
        await store.SeesAsync(1);
        await Eventually.TrueAsync("a checkpoint to fail", () => Volatile.Read(ref failures) > 1);
        _device.FailWrite = null;
        await store.DisposeAsync();

        Assert.False(_device.FileExists("/store/abort"));
        await using var again = await OpenAsync(_device, options);
        Assert.Equal(["one"], again.Bodies());
    }

    [Fact]
    public async Task A_failed_write_of_an_entry_that_arrived_during_a_checkpoint_does_not_end_all_checkpoints()
    {
        await using var store = await OpenAsync(_device, Options with { CheckpointIntervalMs = 1, Confirm = ConfirmMode.Manual });
        var early = await store.StoreAsync(Message("early"));
        var late = await store.StoreAsync(Message("late", queueId: 1));
        var failures = 0;
        _device.FailWrite = path =>
        {
            if (!path.Contains("consumequeue", StringComparison.Ordinal)) return false;
            // The checkpoint writes the first queue now, so it meets the second one only in its second pass.
            store.SetConfirmOffset(late.EndOffset);
            store.CatchUp();
            var isSecondQueue = Path.GetFileName(Path.GetDirectoryName(path)) == "1";
            if (isSecondQueue) Interlocked.Increment(ref failures);
            return isSecondQueue;
        };

        store.SetConfirmOffset(early.EndOffset);
        await Eventually.TrueAsync("a checkpoint to fail", () => Volatile.Read(ref failures) > 0);
        _device.FailWrite = null;
        await store.DisposeAsync();

        Assert.False(_device.FileExists("/store/abort"));
    }

    [Fact]
    public async Task A_slow_sync_times_out_for_who_waits_and_holds_up_no_append()
    {
        await using var store = await OpenAsync(_device, Options with { Flush = FlushMode.Async });
        using var open = HoldLogFlushes(_device);

        var first = store.AppendOk(Message("one"));
        Assert.False(await store.WaitFlushedAsync(first.EndOffset, TimeSpan.FromMilliseconds(30), Ct));
        store.AppendOk(Message("two"));
        await store.SeesAsync(2);
        open.Set();

        Assert.True(await store.WaitFlushedAsync(first.EndOffset, TimeSpan.FromSeconds(20), Ct));
    }

    [Fact]
    public async Task Cancelling_stops_the_waiting_and_takes_nothing_back()
    {
        await using var store = await OpenAsync(_device);
        using var open = HoldLogFlushes(_device);
        using var cancel = new CancellationTokenSource();

        var result = store.AppendOk(Message("one"));
        var waiting = store.WaitFlushedAsync(result.EndOffset, TimeSpan.FromSeconds(20), cancel.Token);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.AsTask());
        open.Set();

        await store.SeesAsync(1);
    }

    [Fact]
    public async Task A_closed_store_refuses_appends()
    {
        var store = await OpenAsync(new PowerLossDevice());
        await store.DisposeAsync();
        await store.DisposeAsync();

        Assert.Equal(AppendStatus.Closed, store.Append(Message("one")).Status);
    }
}
