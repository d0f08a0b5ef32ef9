using RocketAspire.Store.Log;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class DamageTests
{
    private const string MarkersFile = "/store/consumequeue/RMQ_SYS_ROCKETASPIRE_TERM/0/00000000000000000000";
    private const string TermsFilePath = "/store/rocketaspire.terms";

    private readonly PowerLossDevice _device = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_log_that_can_be_copied_back_is_cut_at_its_damage_and_tells_that_durable_bytes_are_lost(bool killed)
    {
        var device = new PowerLossDevice();
        AppendResult second;
        await using (var store = await OpenAsync(device))
        {
            await store.StoreAsync(Message("one"));
            second = await store.StoreAsync(Message("two"));
            await store.StoreAsync(Message("three"));
            if (killed) device = device.ProcessKilled();
        }

        Change(device, FirstLogFile, second.PhysicalOffset + 90);
        // The mark of an orderly stop covers the log: without it, as after the loss of that file, all is read.
        if (!killed) device.DeleteFile("/store/rocketaspire.mark");
        await using var again = await OpenAsync(device, Options with { HasOtherCopy = static () => true });
        Assert.Equal(["one"], again.Bodies());
        Assert.Equal(second.PhysicalOffset, again.MaxPhysicalOffset);
        Assert.True(again.LostBytes > 0);
    }

    [Fact]
    public async Task Older_records_behind_the_end_stay_away_as_Apache_leaves_them_after_a_cut()
    {
        var (time, before, device) = (new ManualTimeProvider(), new PowerLossDevice(), new PowerLossDevice());
        AppendResult stale;
        await using (var store = await OpenAsync(before, time: time))
        {
            await store.StoreAsync(Message("a long message that the cut has removed"));
            stale = await store.StoreAsync(Message("stale"));
        }

        time.Advance(TimeSpan.FromMinutes(1));
        await using (var store = await OpenAsync(device, time: time)) await store.StoreAsync(Message("new"));
        using (var file = device.Open(FirstLogFile, create: false))
            file.Write(stale.PhysicalOffset, before.Content(FirstLogFile).AsSpan((int)stale.PhysicalOffset));
        device.DeleteFile(Path.Combine(Root, "rocketaspire.mark"));

        await using var again = await OpenAsync(device);

        Assert.Equal(["new"], again.Bodies());
    }

    [Fact]
    public async Task A_torn_last_record_is_no_loss()
    {
        var device = new PowerLossDevice();
        AppendResult last;
        await using (var store = await OpenAsync(device))
        {
            await store.StoreAsync(Message("one"));
            last = await store.StoreAsync(Message("two"));
            device = device.ProcessKilled();
        }

        Change(device, FirstLogFile, last.PhysicalOffset + 90);
        await using var again = await OpenAsync(device);
        Assert.Equal(["one"], again.Bodies());
        Assert.Equal(0, again.LostBytes);
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    [InlineData(true, false, true)]
    public async Task Terms_outlive_damage_to_a_marker_or_its_queue_or_the_file_that_keeps_them(bool marker, bool queue, bool file)
    {
        AppendResult seven;
        await using (var store = await OpenAsync(_device))
        {
            store.AppendTermMarker(3);
            await store.StoreAsync(Message("one"));
            seven = store.AppendTermMarker(7);
            await store.StoreAsync(Message("two"));
            await store.SeesAsync(2);
        }

        if (marker) Change(_device, FirstLogFile, seven.PhysicalOffset + 91);
        // The offset's low byte: it leads to another record, whose body begins with other numbers.
        if (queue) Change(_device, MarkersFile, 27);
        if (file) Change(_device, TermsFilePath, 0);
        await using var again = await OpenAsync(_device);
        Assert.Equal([new TermEntry(3, 0), new TermEntry(7, seven.PhysicalOffset)], again.Terms.Entries);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(90, false)]
    [InlineData(100, false)]
    [InlineData(100, true)]
    public async Task A_term_outlives_a_damaged_marker_that_the_file_of_terms_does_not_cover(int at, bool killed)
    {
        var device = new PowerLossDevice();
        await using (var store = await OpenAsync(device))
        {
            store.AppendTermMarker(3);
            await store.StoreAsync(Message("one"));
            if (killed) device = device.ProcessKilled();
        }

        Change(device, FirstLogFile, at);
        if (!killed) Change(device, TermsFilePath, 0);
        for (var start = 0; start < 2; start++)
        {
            await using var again = await OpenAsync(device);
            Assert.Equal([new TermEntry(3, 0)], again.Terms.Entries);
        }
    }

    [Fact]
    public async Task An_outdated_copy_of_the_terms_adds_no_term_that_was_cut()
    {
        byte[] outdated;
        AppendResult seven;
        await using (var store = await OpenAsync(_device))
        {
            store.AppendTermMarker(3);
            seven = store.AppendTermMarker(7);
        }

        await using (var store = await OpenAsync(_device))
        {
            outdated = _device.Content(TermsFilePath)!;
            await store.TruncateAsync(seven.PhysicalOffset);
            await store.StoreAsync(Message("one"));
        }

        using (var copy = _device.Open(TermsFilePath + ".bak", create: false)) copy.Write(0, outdated);
        Change(_device, TermsFilePath, 0);
        await using var again = await OpenAsync(_device);
        Assert.Equal([new TermEntry(3, 0)], again.Terms.Entries);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Terms_whose_markers_are_deleted_live_in_the_copy_or_the_store_does_not_open(bool both)
    {
        IReadOnlyList<TermEntry> terms;
        await using (var store = await OpenAsync(_device))
        {
            store.AppendTermMarker(3);
            for (var i = 0; i < 20; i++) await store.StoreAsync(Message(new string('x', 900)));
            await store.SeesAsync(20);
            await store.DeleteBeforeAsync(8192);
            terms = store.Terms.Entries;
        }

        Change(_device, TermsFilePath, 0);
        if (both)
        {
            Change(_device, TermsFilePath + ".bak", 0);
            var e = await Assert.ThrowsAsync<StoreException>(() => OpenAsync(_device));
            Assert.Contains(Path.GetFullPath(TermsFilePath), e.Message, StringComparison.Ordinal);
            return;
        }

        await using var again = await OpenAsync(_device);
        Assert.Equal(terms, again.Terms.Entries);
        Assert.Equal(3, again.Terms.Entries[0].Term);
    }

    [Fact]
    public async Task With_other_copies_a_damaged_message_ends_a_read_until_it_is_mended()
    {
        await using var store = await OpenAsync(_device);
        await store.StoreAsync(Message("one"));
        var second = await store.StoreAsync(Message("two"));
        await store.StoreAsync(Message("three"));
        await store.SeesAsync(3);
        var sound = new byte[second.EndOffset - second.PhysicalOffset];
        Assert.Equal(sound.Length, store.ReadRaw(second.PhysicalOffset, sound));
        Change(_device, FirstLogFile, second.PhysicalOffset + 90);

        var asked = new List<long>();
        store.Repair.AddSource(at =>
        {
            asked.Add(at);
            return false;
        });
        Assert.Equal(["one"], store.Bodies());
        var read = store.ReadQueue("T", 0, 1, 32, 1 << 20, null);
        Assert.Equal((QueueReadStatus.Damaged, 1L, 0), (read.Status, read.NextBeginOffset, read.Count));
        Assert.Null(store.ReadRecord(second.PhysicalOffset));
        Assert.All(asked, at => Assert.Equal(second.PhysicalOffset, at));

        store.Repair.AddSource(at => store.Repair.Write(at, sound));
        Assert.Equal(["one", "two", "three"], store.Bodies());
        Assert.False(store.Repair.Write(store.MaxPhysicalOffset - 1, [0, 0]));
    }

    private static void Change(PowerLossDevice device, string path, long at)
    {
        using var file = device.Open(path, create: false);
        var one = new byte[1];
        file.Read(at, one);
        file.Write(at, [(byte)(one[0] ^ 4)]);
    }
}
