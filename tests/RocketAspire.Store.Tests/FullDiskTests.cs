using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>A real disk that is full fails only the writes that need a new block, and has room again later.</summary>
public sealed class FullDiskTests
{
    private readonly ManualTimeProvider _time = new();

    private readonly PowerLossDevice _device = new();

    [Theory]
    [InlineData("index")]
    [InlineData("consumequeue")]
    [InlineData("rocketaspire.mark")]
    [InlineData("checkpoint")]
    public async Task A_quiet_queue_keeps_its_end_after_a_checkpoint_found_no_room(string full)
    {
        await using (var store = await OpenAsync(_device, time: _time))
        {
            await SendAsync(store, "Quiet", 2);
            _device.IsFullFor = path => path.Contains(full, StringComparison.Ordinal);
            _time.Advance(TimeSpan.FromMilliseconds(Options.CheckpointIntervalMs));
            _device.IsFullFor = null;
            await SendAsync(store, "Quiet", 3);
            await SendAsync(store, "Busy", 100);
            Assert.True(await store.DeleteBeforeAsync(store.MaxPhysicalOffset) > 0);
        }

        await using var again = await OpenAsync(_device);
        Assert.False(again.OpenedAfterUncleanStop);
        Assert.Equal(5, again.AppendOk(Message("next", "Quiet")).QueueOffset);
    }

    [Fact]
    public async Task A_store_keeps_its_queues_when_retention_found_no_room_for_the_restart_point()
    {
        await using (var store = await OpenAsync(_device, time: _time))
        {
            await SendAsync(store, "Quiet", 3);
            await SendAsync(store, "Busy", 100);
            _time.Advance(TimeSpan.FromMilliseconds(Options.CheckpointIntervalMs));
            _device.IsFullFor = static _ => true;
            Assert.True(await store.DeleteBeforeAsync(Options.CommitLogFileSizeBytes) > 0);
        }

        await using var again = await OpenAsync(_device);

        _device.IsFullFor = null;
        Assert.Equal(3, again.AppendOk(Message("next", "Quiet")).QueueOffset);
    }

    [Fact]
    public async Task Entries_that_a_checkpoint_writes_first_when_there_is_room_again_become_readable()
    {
        const int Count = 300;
        await using var store = await OpenAsync(_device, time: _time);
        await SendAsync(store, "T", 1);
        _device.IsFullFor = static path => path.Contains("consumequeue", StringComparison.Ordinal);
        for (var i = 1; i < Count; i++) await store.StoreAsync(Message("m"));
        store.CatchUp();
        var readable = store.QueueBounds("T", 0).Max;
        Assert.InRange(readable, 1, Count - 1);

        _device.IsFullFor = null;
        _time.Advance(TimeSpan.FromMilliseconds(Options.CheckpointIntervalMs));
        store.CatchUp();

        Assert.True(store.QueueBounds("T", 0).Max > readable);
    }

    [Fact]
    public async Task Retention_keeps_the_log_that_unwritten_queue_entries_need_while_it_can_free_older_files()
    {
        await using var store = await OpenAsync(_device, time: _time);
        await SendAsync(store, "Busy", 100);
        _time.Advance(TimeSpan.FromMilliseconds(Options.CheckpointIntervalMs));
        await SendAsync(store, "Quiet", 3);
        await SendAsync(store, "Busy", 100);
        _device.IsFullFor = static path => path.Contains("Quiet", StringComparison.Ordinal);

        Assert.True(await store.DeleteBeforeAsync(store.MaxPhysicalOffset) > 0);

        var killed = _device.ProcessKilled();
        killed.IsFullFor = null;
        await using var again = await OpenAsync(killed);
        Assert.Equal(3, again.AppendOk(Message("next", "Quiet")).QueueOffset);
    }

    [Fact]
    public async Task Retention_stops_when_a_deleted_file_made_no_room_for_the_queues_and_goes_on_when_they_have_it()
    {
        await using var store = await OpenAsync(_device, time: _time);
        await SendAsync(store, "Busy", 100);
        await SendAsync(store, "Quiet", 3);
        await SendAsync(store, "Busy", 100);
        _device.IsFullFor = static path => path.Contains("Quiet", StringComparison.Ordinal);
        var size = Options.CommitLogFileSizeBytes;

        Assert.Equal(size, await store.DeleteBeforeAsync(size));
        Assert.Equal(size, await store.DeleteBeforeAsync(2 * size));

        _device.IsFullFor = null;
        Assert.Equal(2 * size, await store.DeleteBeforeAsync(2 * size));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(300)]
    public async Task A_killed_store_starts_on_a_full_disk_and_serves_its_messages(int count)
    {
        var options = Options with { ConsumeQueueFileSizeBytes = 20 * 1000 };
        var device = new PowerLossDevice();
        await using (var store = await OpenAsync(device, options))
        {
            for (var i = 0; i < count; i++) store.AppendOk(Message("m"));
            await store.SeesAsync(count);
            device = device.ProcessKilled();
        }

        device.IsFullFor = static _ => true;
        await using var again = await OpenAsync(device, options);

        Assert.Equal(count, again.Bodies().Count);
        device.IsFullFor = null;
        await SendAsync(again, "T", 1);
        Assert.Equal(count + 1, again.Bodies().Count);
    }

    [Fact]
    public async Task Keys_that_found_no_room_are_entered_when_there_is_room_again()
    {
        await using var store = await OpenAsync(_device, Options with { IndexEntries = 10 }, _time);
        _device.IsFullFor = static path => path.Contains("index", StringComparison.Ordinal);
        await SendAsync(store, "T", 25);
        Assert.InRange(store.Queries.FindByKey("T", "k", 100, 0, long.MaxValue).Count, 0, 10);

        _device.IsFullFor = null;
        _time.Advance(TimeSpan.FromMilliseconds(Options.CheckpointIntervalMs));
        await SendAsync(store, "T", 1);

        Assert.Equal(26, store.Queries.FindByKey("T", "k", 100, 0, long.MaxValue).Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_store_with_keys_and_terms_opens_on_a_full_disk_and_deletes_old_files(bool isKilled)
    {
        var device = new PowerLossDevice();
        await using (var store = await OpenAsync(device, time: _time))
        {
            Assert.True(store.AppendTermMarker(1).IsOk);
            await SendAsync(store, "T", 100);
            _time.Advance(TimeSpan.FromMilliseconds(Options.CheckpointIntervalMs));
            if (isKilled) device = device.ProcessKilled();
        }

        device.IsFullFor = static _ => true;
        await using var again = await OpenAsync(device);

        Assert.Equal(100, again.Bodies().Count);
        Assert.True(await again.DeleteBeforeAsync(again.MaxPhysicalOffset) > 0);
    }

    [Fact]
    public async Task A_state_file_whose_first_write_found_no_room_counts_as_absent()
    {
        var device = new PowerLossDevice { IsFullFor = static _ => true };
        var file = new StateFile("/config/state.json", device);
        await Assert.ThrowsAsync<StorageFullException>(() => file.WriteAsync("{ }"u8.ToArray(), Ct));

        var read = file.Read<string>(static _ => throw new FormatException("it ends early"));

        Assert.Equal((null, false), (read.Value, read.IsLost));
    }

    [Fact]
    public async Task No_message_of_a_refused_batch_comes_to_life_after_a_power_loss()
    {
        for (var seed = 0; seed < 30; seed++)
        {
            var device = new PowerLossDevice(seed);
            await using (var store = await OpenAsync(device))
            {
                await store.StoreAsync(Message("stored"));
                device.IsFullFor = static _ => true;
                Assert.Equal(AppendStatus.DiskFull, store.AppendBatch([Message("a"), Message("b"), Message("c")]).Status);
                device = device.PowerCycle();
            }

            await using var again = await OpenAsync(device);
            Assert.Equal(["stored"], again.Bodies());
        }
    }

    private static async Task SendAsync(MessageStore store, string topic, int count)
    {
        for (var i = 0; i < count; i++)
            await store.SeesAsync((await store.StoreAsync(Message("m", topic, keys: "k"))).QueueOffset + 1, topic);
    }
}
