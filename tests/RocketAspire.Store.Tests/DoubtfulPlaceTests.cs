using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>A kill, and damage to a record past the restart point that was the last one of its queue.</summary>
public sealed class DoubtfulPlaceTests
{
    private const int QueueIdLowByte = MessageRecordView.QueueIdPosition + 3;
    private const int SysFlagLowByte = MessageRecordView.SysFlagPosition + 3;
    private const int OffsetLowByte = MessageRecordView.QueueOffsetPosition + 7;
    private const int MagicByte = 4;

    // After a body of four bytes.
    private const int TopicByte = 93;

    private PowerLossDevice _device = new();

    [Theory]
    [InlineData(0, QueueIdLowByte - 1, 8)]
    [InlineData(2, QueueIdLowByte - 1, 8)]
    [InlineData(2, QueueIdLowByte - 3, 0x80)]
    [InlineData(0, QueueIdLowByte, 1)]
    [InlineData(2, QueueIdLowByte, 1)]
    [InlineData(6, QueueIdLowByte, 1)]
    [InlineData(0, TopicByte, 0x20)]
    [InlineData(2, TopicByte, 0x80)]
    [InlineData(2, SysFlagLowByte, MessageSysFlag.TransactionPrepared)]
    [InlineData(0, OffsetLowByte - 3, 1)]
    [InlineData(0, OffsetLowByte - 5, 1)]
    [InlineData(0, MagicByte, 1)]
    [InlineData(2, MagicByte, 1)]
    public async Task Its_queue_does_not_use_the_offset_again(int earlier, int at, int bit)
    {
        var damaged = await KillAsync(earlier);
        Flip(damaged + at, bit);

        // The offset stays used also when the first start ends without a message of that queue.
        await using (var first = await OpenAsync(_device)) first.AppendTermMarker(1);
        await using var store = await OpenAsync(_device);
        var next = await store.StoreAsync(Message("next", queueId: 1));
        store.CatchUp();

        Assert.Equal(earlier + 1, next.QueueOffset);
        var read = store.ReadQueue("T", 1, earlier + 1, 32, 1 << 20, null);
        Assert.Equal(next.PhysicalOffset, Assert.Single(MessageRecordCodec.DecodeAll(read.Body)).PhysicalOffset);
        Assert.Equal(4, store.ReadQueue("T", 0, 0, 4, 1 << 20, null).Count);
    }

    [Fact]
    public async Task An_offset_that_has_turned_into_0_does_not_empty_the_queue()
    {
        await using (var first = await OpenAsync(_device))
        {
            first.AppendTermMarker(1);
            first.AppendOk(Message("one", queueId: 1));
        }

        Flip(await KillAsync(earlier: 1) + OffsetLowByte, 2);
        await using var store = await OpenAsync(_device);

        Assert.Equal(["one", "earlier"], store.Bodies(queueId: 1));
        Assert.Equal(3, store.AppendOk(Message("next", queueId: 1)).QueueOffset);
    }

    [Fact]
    public async Task A_far_offset_that_may_be_true_begins_its_queue_there()
    {
        Flip(await KillAsync(earlier: 0) + OffsetLowByte - 5, 3);

        await using var store = await OpenAsync(_device);

        Assert.Equal(1, store.ReadQueue("T", 1, 3L << 40, 32, 1 << 20, null).Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Without_damage_no_queue_leaves_out_an_offset(int earlier)
    {
        await KillAsync(earlier);

        await using var store = await OpenAsync(_device);

        Assert.Equal(
            [4, earlier + 1, 0],
            Enumerable.Range(0, 3).Select(queueId => store.AppendOk(Message("next", queueId: queueId)).QueueOffset));
    }

    private void Flip(long at, int bit)
    {
        using var file = _device.Open(FirstLogFile, create: false);
        file.Write(at, [(byte)(_device.Content(FirstLogFile)![at] ^ bit)]);
    }

    /// <summary>Leaves four messages in queue 0, and returns where the last record of queue 1 begins.</summary>
    private async Task<long> KillAsync(int earlier)
    {
        await using var store = await OpenAsync(_device);
        for (var i = 0; i < 4; i++) store.AppendOk(Message("beside"));
        for (var i = 0; i < earlier; i++) store.AppendOk(Message("earlier", queueId: 1));
        var last = store.AppendOk(Message("last", queueId: 1));
        await store.StoreAsync(Message("later", "Others"));
        await store.SeesAsync(1, "Others");
        _device = _device.ProcessKilled();
        return last.PhysicalOffset;
    }
}
