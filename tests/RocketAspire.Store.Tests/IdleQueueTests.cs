using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>A queue whose messages have all expired must not give its offsets out again, on any node.</summary>
public sealed class IdleQueueTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_copy_of_the_log_goes_on_behind_messages_that_it_never_had(bool restarts)
    {
        await using var first = await WithExpiredQueueAsync(new PowerLossDevice());
        var device = new PowerLossDevice();
        var copy = await OpenAsync(device);
        await copy.ResetToAsync(first.MinPhysicalOffset);
        copy.AppendRaw(first.MinPhysicalOffset, first.LogBytes());
        if (restarts)
        {
            await copy.DisposeAsync();
            copy = await OpenAsync(device);
        }

        await using (copy) Assert.Equal(3, copy.AppendOk(Message("next", "Quiet")).QueueOffset);
    }

    [Fact]
    public async Task Queues_that_are_built_anew_go_on_behind_expired_messages()
    {
        var device = new PowerLossDevice();
        await (await WithExpiredQueueAsync(device)).DisposeAsync();
        device.DeleteDirectory(Root + "/consumequeue");
        await (await OpenAsync(device)).DisposeAsync();

        await using var again = await OpenAsync(device);

        Assert.Equal(3, again.AppendOk(Message("next", "Quiet")).QueueOffset);
    }

    [Fact]
    public async Task The_ends_are_written_once_in_a_log_file()
    {
        await using var store = await WithExpiredQueueAsync(new PowerLossDevice());
        var end = store.MaxPhysicalOffset;

        Assert.True(store.Retention.KeepQueueEnds());

        Assert.Equal(end, store.MaxPhysicalOffset);
    }

    [Fact]
    public async Task Ends_count_when_they_are_committed_and_are_written_again_after_a_cut()
    {
        await using var store = await OpenAsync(new PowerLossDevice(), Options with { Confirm = ConfirmMode.Manual });
        var committed = (await store.StoreAsync(Message("m", "Quiet"))).EndOffset;
        store.SetConfirmOffset(committed);
        await store.SeesAsync(1, "Quiet");
        Assert.True(store.Retention.KeepQueueEnds());
        var end = store.MaxPhysicalOffset;
        Assert.False(store.Retention.HasQueueEndsFrom(committed));

        await store.TruncateAsync(committed);

        Assert.True(store.Retention.KeepQueueEnds());
        Assert.Equal(end, store.MaxPhysicalOffset);
        store.SetConfirmOffset((await store.StoreAsync(Message("m"))).EndOffset);
        await store.SeesAsync(1);
        Assert.True(store.Retention.HasQueueEndsFrom(committed));
    }

    [Fact]
    public async Task Places_of_a_damaged_tail_are_not_given_out_again()
    {
        var device = new PowerLossDevice();
        AppendResult lost;
        await using (var store = await OpenAsync(device))
        {
            await store.StoreAsync(Message("kept"));
            lost = await store.StoreAsync(Message(new string('x', 1500)));
        }

        using (var file = device.Open(FirstLogFile, create: false)) file.Write(lost.PhysicalOffset, new byte[512]);
        await using (var store = await OpenAsync(device)) Assert.True(store.AppendTermMarker(1).IsOk);
        await using var again = await OpenAsync(device);

        var next = await again.StoreAsync(Message("next"));
        Assert.Equal((2, true), (next.QueueOffset, next.PhysicalOffset >= lost.EndOffset));
    }

    [Fact]
    public async Task A_node_of_a_group_passes_over_a_record_whose_offset_is_damaged()
    {
        var (device, places) = (new PowerLossDevice(), new List<AppendResult>());
        var options = Options with { Confirm = ConfirmMode.Manual };
        await using (var store = await OpenAsync(device, options))
        {
            for (var i = 0; i < 3; i++) places.Add(await store.StoreAsync(Message($"m{i}")));
        }

        using (var file = device.Open(FirstLogFile, create: false))
            file.Write(places[1].PhysicalOffset + MessageRecordView.QueueOffsetPosition + 3, [1]);
        await using var again = await OpenAsync(device, options);
        again.SetConfirmOffset(again.MaxPhysicalOffset);

        await again.SeesAsync(3);
        var read = MessageRecordCodec.DecodeAll(again.ReadQueue("T", 0, 1, 10, 1 << 20, null).Body);
        Assert.Equal(2, Assert.Single(read).QueueOffset);
    }

    [Fact]
    public async Task A_node_of_a_group_that_starts_before_an_uncommitted_deletion_goes_on_in_the_new_topic()
    {
        var (device, options) = (new PowerLossDevice(), Options with { Confirm = ConfirmMode.Manual });
        await using (var store = await OpenAsync(device, options))
        {
            for (var i = 0; i < 5; i++) store.SetConfirmOffset((await store.StoreAsync(Message("old"))).EndOffset);
            await store.SeesAsync(5);
            Assert.True(store.Deletion.Begin("T").IsOk);
            await store.StoreAsync(Message("new"));
        }

        await using var again = await OpenAsync(device, options);

        Assert.Equal(1, again.AppendOk(Message("next")).QueueOffset);
    }

    [Fact]
    public async Task A_node_of_a_group_leads_only_when_the_damage_that_hid_a_queues_end_is_repaired()
    {
        var (device, options, places) = (new PowerLossDevice(), Options with { Confirm = ConfirmMode.Manual }, new List<AppendResult>());
        await using (var store = await OpenAsync(device, options))
        {
            foreach (var topic in (string[])["T", "T", "Later", "Later"]) places.Add(await store.StoreAsync(Message("m", topic)));
            store.SetConfirmOffset(store.MaxPhysicalOffset);
        }

        var sound = device.Content(FirstLogFile)!.AsSpan((int)places[1].PhysicalOffset, 16).ToArray();
        using (var file = device.Open(FirstLogFile, create: false)) file.Write(places[1].PhysicalOffset, new byte[16]);
        device.DeleteDirectory(Root + "/consumequeue");
        await using var again = await OpenAsync(device, options);
        Assert.Equal(AppendStatus.Damaged, again.OpenAppends(1).Status);
        Assert.Equal(places[1].PhysicalOffset, again.Repair.AwaitedAt);

        Assert.True(again.Repair.Write(places[1].PhysicalOffset, sound));

        Assert.True(again.OpenAppends(1).IsOk);
        Assert.Equal((2, 2), (again.AppendOk(Message("next")).QueueOffset, again.AppendOk(Message("next", "Later")).QueueOffset));
    }

    private static async Task<MessageStore> WithExpiredQueueAsync(PowerLossDevice device)
    {
        var store = await OpenAsync(device);
        for (var i = 0; i < 3; i++) store.AppendOk(Message("m", "Quiet"));
        for (var i = 0; i < 100; i++) await store.StoreAsync(Message("m", "Busy"));
        await store.SeesAsync(100, "Busy");
        Assert.True(store.Retention.KeepQueueEnds());
        await store.DeleteBeforeAsync(Options.CommitLogFileSizeBytes);
        Assert.Equal((3, 3), store.QueueBounds("Quiet", 0));
        return store;
    }
}
