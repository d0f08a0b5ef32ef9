using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;
using static RocketAspire.Broker.Tests.Popping.PopTests;

namespace RocketAspire.Broker.Tests.Popping;

/// <summary>Which writes of the offset table make a group that pops start again.</summary>
public sealed class PopResetTests
{
    [Fact]
    public async Task A_pop_while_the_broker_writes_the_groups_progress_gets_no_message_twice()
    {
        await using var broker = await StartAsync();
        var first = new List<Popped>();
        for (var queue = 0; queue < 3; queue++)
        {
            for (var i = 0; i < 3; i++) await broker.SentAsync("orders", $"m{i}", queueId: queue);
            first.AddRange(await broker.PoppedAsync(PopHeader("orders", queue, max: 1)));
            await broker.PoppedAsync(PopHeader("orders", queue, max: 1));
        }

        // The first pause lets the progress of queues 0 and 1 fall into one round. The second one is between their writes.
        var before = new WritePause(broker, () => broker.OffsetOf("orders", 2) == 1);
        var between = new WritePause(broker, () => broker.OffsetOf("orders", 0) + broker.OffsetOf("orders", 1) == 1);
        try
        {
            await broker.AckedAsync(first[2]);
            await before.Reached;
            await broker.AckedAsync(first[0]);
            await broker.AckedAsync(first[1]);
            before.End();
            await between.Reached;
            var unwritten = broker.OffsetOf("orders", 0) == 0 ? 0 : 1;
            Assert.Equal(["m2"], (await broker.PoppedAsync(PopHeader("orders", unwritten))).Select(static m => m.Text));
        }
        finally
        {
            before.End();
            between.End();
        }
    }

    [Theory]
    [InlineData(RequestCode.UpdateConsumerOffset)]
    [InlineData(RequestCode.InvokeBrokerToResetOffset)]
    [InlineData(RequestCode.CloneGroupOffset)]
    public async Task A_reset_to_the_offset_that_the_group_has_already_delivers_invisible_messages_again(int code)
    {
        await using var broker = await StartAsync();
        await FillAsync(broker, 3);
        await broker.PoppedAsync(PopHeader("orders"), 3);
        broker.Node.Tables.ConsumerOffsets.Commit("other", "orders", 0, 0);
        var header = code switch
        {
            RequestCode.UpdateConsumerOffset => new UpdateConsumerOffsetRequestHeader(Group, "orders", 0, 0).ToExtFields(),
            RequestCode.CloneGroupOffset => new() { ["srcGroup"] = "other", ["destGroup"] = Group, ["offline"] = "true" },
            _ => new() { ["topic"] = "orders", ["group"] = Group, ["timestamp"] = "0", ["isForce"] = "true", ["queueId"] = "0" },
        };

        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(code, header)).Code);
        Assert.Equal(["m0", "m1", "m2"], (await broker.PoppedAsync(PopHeader("orders"))).Select(static m => m.Text));
        Assert.Equal(ResponseCode.PollingTimeout, (await broker.PopAsync(PopHeader("orders"))).Code);
    }

    [Fact]
    public async Task A_reset_that_no_pop_has_seen_survives_a_restart()
    {
        using var folder = new TemporaryFolder();
        await using (var broker = await StartAsync(folder: folder))
        {
            await FillAsync(broker, 3);
            await broker.PoppedAsync(PopHeader("orders"), 3);
            var reset = new UpdateConsumerOffsetRequestHeader(Group, "orders", 0, 1);
            Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.UpdateConsumerOffset, reset)).Code);
        }

        await using var again = await StartAsync(folder: folder);
        Assert.Equal(["m1", "m2"], (await again.PoppedAsync(PopHeader("orders"), 2)).Select(static m => m.Text));
    }

    [Fact]
    public async Task A_copy_of_the_table_resets_only_the_queues_whose_offsets_it_changes()
    {
        await using var broker = await StartAsync();
        await FillAsync(broker, 3);
        await broker.PoppedAsync(PopHeader("orders"), 3);
        var offsets = broker.Node.Tables.ConsumerOffsets;
        offsets.ReplaceFromJson(offsets.ToJson());
        Assert.Equal(ResponseCode.PollingTimeout, (await broker.PopAsync(PopHeader("orders"))).Code);

        offsets.ReplaceFromJson("""{"offsetTable":{"orders@poppers":{"0":2}}}"""u8);
        Assert.Equal(["m2"], (await broker.PoppedAsync(PopHeader("orders"))).Select(static m => m.Text));
    }

    /// <summary>Holds the thread whose write of the offset table first makes the condition true.</summary>
    private sealed class WritePause
    {
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _ended = new();

        public WritePause(TestBroker broker, Func<bool> condition) => broker.Node.Tables.ConsumerOffsets.Changed += () =>
        {
            if (condition() && _reached.TrySetResult()) _ended.Task.Wait(CancellationToken.None);
        };

        public Task Reached => _reached.Task.WaitAsync(Eventually.Limit, Ct);

        public void End() => _ended.TrySetResult();
    }
}
