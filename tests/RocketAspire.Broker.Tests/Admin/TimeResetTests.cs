using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.Admin;

public sealed class TimeResetTests
{
    [Fact]
    public async Task A_reset_to_the_time_of_a_batch_repeats_all_of_it_and_one_to_a_later_time_nothing()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.SentAsync("orders", "before");
        await broker.AdvanceAsync(ms: 1000);
        Assert.Equal(0, (await broker.SendBatchAsync("orders", null, [.. Enumerable.Repeat("", 50)])).Code);
        await broker.CommittedAsync("consumers", "orders", 0, 20);
        var stored = broker.NowMs;

        foreach (var (at, offset) in new[] { (stored, 1L), (stored + 60_000, 51L) })
        {
            ExtFields reset =
                new() { { "topic", "orders" }, { "group", "consumers" }, { "timestamp", at }, { "isForce", true }, { "queueId", 0 } };
            Assert.Equal(0, (await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, reset)).Code);
            Assert.Equal(offset, broker.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 0));
        }
    }
}
