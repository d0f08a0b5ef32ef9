using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class InvariantTests
{
    [Fact]
    public async Task A_store_whose_check_has_failed_takes_nothing_more_and_opens_again_with_all_that_it_had()
    {
        var device = new PowerLossDevice();
        await using (var store = await OpenAsync(device))
        {
            await store.StoreAsync(Message("before"));
            store.Invariants.Break("first");
            store.Invariants.Break("second");

            Assert.Equal("first", await store.Invariants.Broken);
            Assert.Equal(AppendStatus.Closed, store.Append(Message("after")).Status);
            Assert.Throws<StoreException>(() => store.AppendRaw(store.MaxPhysicalOffset, [0]));
        }

        await using var again = await OpenAsync(device);
        Assert.Equal(["before"], again.Bodies());
    }

    [Fact]
    public async Task An_offset_that_is_given_out_twice_stops_the_log()
    {
        var (device, offsets, invariants) = (new PowerLossDevice(), new QueueOffsets(), new Invariants(NullLogger.Instance));
        device.CreateDirectory(Root + "/commitlog");
        using var files = new FileSeries(device, Root + "/commitlog", Options.CommitLogFileSizeBytes);
        using var queues = new QueueTable(device, Root + "/consumequeue", Options.ConsumeQueueFileSizeBytes, 16);
        var log = new CommitLog(files, Options, TimeProvider.System, new TermTable(), offsets, invariants, null);
        using var dispatcher = new Dispatcher(log, queues, null, Options, () => log.Max, null, NullLogger.Instance);
        dispatcher.Seek(0, -1, 0, 0);
        dispatcher.Start();
        for (var i = 0; i < 3; i++) Assert.True(log.Append(Message("m")).IsOk);

        offsets.Set(new QueueKey("T", 0), 1);
        var wrong = log.Append(Message("m"));
        dispatcher.Signal();

        Assert.Equal(
            $"the message at {wrong.PhysicalOffset} got offset 1 of T/0, which has given out the offsets below 3",
            await invariants.Broken.WaitAsync(Eventually.Limit, Ct));
        Assert.Equal(AppendStatus.Closed, log.Append(Message("m")).Status);
    }
}
