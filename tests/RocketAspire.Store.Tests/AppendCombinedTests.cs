using RocketAspire.Client;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class AppendCombinedTests
{
    [Fact]
    public async Task Messages_that_are_appended_together_reach_the_log_by_one_write()
    {
        var device = new PowerLossDevice();
        await using var store = await OpenAsync(device);
        var writes = CountLogWrites(device);

        var appends = Appends(Message("a"), Message("b", queueId: 1), Message("c", topic: "U"), Message("d"));
        store.AppendCombined(appends);

        Assert.Equal(1, writes());
        Assert.Equal([0L, 0, 0, 1], appends.Select(static append => append.Result.QueueOffset));
        Assert.Equal(appends.Skip(1).Select(At), appends.SkipLast(1).Select(static append => append.Result.EndOffset));
        Assert.Equal(store.MaxPhysicalOffset, appends[^1].Result.EndOffset);
        await store.SeesAsync(2);
        Assert.Equal(["a", "d"], store.Bodies());
    }

    [Fact]
    public async Task A_single_message_is_written_when_its_append_returns()
    {
        var device = new PowerLossDevice();
        await using var store = await OpenAsync(device);
        var writes = CountLogWrites(device);

        var result = store.AppendOk(Message("alone"));

        Assert.Equal(1, writes());
        Assert.Equal(result.EndOffset, store.MaxPhysicalOffset);
    }

    [Fact]
    public async Task When_the_write_fails_none_of_its_messages_is_stored_and_the_next_ones_take_their_places()
    {
        var device = new PowerLossDevice();
        await using var store = await OpenAsync(device);
        var before = await store.StoreAsync(Message("before"));
        device.FailWrite = static path => path == FirstLogFile;

        var appends = Appends(Message("never"), Message("never", queueId: 1), Message("never"), Message("never", topic: "U"));
        store.AppendCombined(appends);

        Assert.All(appends, static append => Assert.Equal(AppendStatus.WriteFailed, append.Result.Status));
        Assert.Equal(before.EndOffset, store.MaxPhysicalOffset);
        Assert.True(device.Content(FirstLogFile)!.AsSpan((int)before.EndOffset).IndexOfAnyExcept((byte)0) < 0);

        device.FailWrite = null;
        Assert.Equal(0, (await store.StoreAsync(Message("after", queueId: 1))).QueueOffset);
        Assert.Equal(1, (await store.StoreAsync(Message("after"))).QueueOffset);
        await store.SeesAsync(2);
        Assert.Equal(["before", "after"], store.Bodies());
        Assert.Equal(["after"], store.Bodies(queueId: 1));
    }

    [Fact]
    public async Task A_message_that_breaks_a_rule_is_refused_and_the_others_are_stored()
    {
        await using var store = await OpenAsync(new PowerLossDevice());
        var appends = Appends(Message("a"), Message(new string('x', Options.MaxMessageSizeBytes + 1)), Message("b"));

        store.AppendCombined(appends);

        Assert.Equal(
            [AppendStatus.Ok, AppendStatus.MessageTooLarge, AppendStatus.Ok],
            appends.Select(static append => append.Result.Status));
        await store.SeesAsync(2);
        Assert.Equal(["a", "b"], store.Bodies());
    }

    [Fact]
    public async Task Closed_appends_refuse_all_with_nothing_written()
    {
        await using var store = await OpenAsync(new PowerLossDevice(), Options with { Confirm = ConfirmMode.Manual });
        store.CloseAppends();
        var appends = Appends(Message("a"), Message("b"));

        store.AppendCombined(appends);

        Assert.All(appends, static append => Assert.Equal(AppendStatus.NotLeader, append.Result.Status));
        Assert.Equal(0, store.MaxPhysicalOffset);
    }

    /// <summary>The room that a record leaves for a marker must not depend on its company.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_log_has_the_same_records_at_the_same_places_however_they_were_combined(bool elected)
    {
        for (var seed = 1; seed <= 8; seed++)
        {
            var random = new Random(seed);
            var options = elected ? Options with { Confirm = ConfirmMode.Manual } : Options;
            await using var one = await OpenAsync(new PowerLossDevice(), options);
            await using var many = await OpenAsync(new PowerLossDevice(), options);
            if (elected) Assert.Equal(one.OpenAppends(1).EndOffset, many.OpenAppends(1).EndOffset);
            for (var group = 0; group < 12; group++)
            {
                var messages = Enumerable.Range(0, random.Next(1, 9))
                    .Select(_ => (Body: new string('x', random.Next(900)), Queue: random.Next(3)))
                    .ToList();
                var appends = Appends([.. messages.Select(static message => Message(message.Body, queueId: message.Queue))]);
                many.AppendCombined(appends);
                var single = messages.Select(message => one.Append(Message(message.Body, queueId: message.Queue)));
                Assert.Equal(single.Select(Place), appends.Select(static append => Place(append.Result)));
            }

            Assert.Equal(one.MaxPhysicalOffset, many.MaxPhysicalOffset);
        }
    }

    private static long At(PendingAppend append) => append.Result.PhysicalOffset;

    private static (AppendStatus, long, long, long, int) Place(AppendResult result) =>
        (result.Status, result.PhysicalOffset, result.EndOffset, result.QueueOffset, result.Term);

    private static PendingAppend[] Appends(params MessageRecord[] messages) =>
        [.. messages.Select(static message => new PendingAppend(message))];

    private static Func<int> CountLogWrites(PowerLossDevice device)
    {
        var writes = 0;
        device.FailWrite = path =>
        {
            if (path == FirstLogFile) Interlocked.Increment(ref writes);
            return false;
        };
        return () => Volatile.Read(ref writes);
    }
}
