using System.Threading.Channels;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Popping;

public sealed class PopHoldTableTests
{
    [Fact]
    public async Task A_pop_that_is_woken_in_vain_keeps_its_turn()
    {
        var time = new ManualTimeProvider();
        await using var table = new PopHoldTable(time);
        var owner = new Owner();
        var request = RemotingCommand.CreateRequest(RequestCode.PopMessage);
        var inAMinute = time.GetUtcNow().AddMinutes(1).ToUnixTimeMilliseconds();
        var earlier = new HeldPop(owner, Connection: null!, request, "orders", "packing", QueueId: -1, inAMinute, Filter: null);
        var later = earlier with { ExpiresAtMs = inAMinute + 1 };
        Hold(earlier);
        Hold(later);

        Assert.Same(earlier, await WakeOneAsync());
        Hold(earlier);

        Assert.Same(earlier, await WakeOneAsync());
        Assert.Same(later, await WakeOneAsync());

        void Hold(HeldPop pop) => Assert.Equal(PopHold.Held, table.TryHold(pop, [], new PopOptions()));

        async Task<HeldPop> WakeOneAsync()
        {
            table.Notify("orders", "packing", queueId: 0);
            return await owner.Woken.Reader.ReadAsync(Ct);
        }
    }

    private sealed class Owner : IHeldPopOwner
    {
        public Channel<HeldPop> Woken { get; } = Channel.CreateUnbounded<HeldPop>();

        public void AnswerHeld(HeldPop held) => Woken.Writer.TryWrite(held);
    }
}
