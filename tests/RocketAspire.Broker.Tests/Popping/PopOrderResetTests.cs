using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests.Popping;

public sealed class PopOrderResetTests : BrokerTest
{
    private static readonly PopMessageRequestHeader Ordered = PopHeader("orders", queueId: 0, max: 2) with { Order = true };

    [Theory]
    [InlineData(0, "m0")]
    [InlineData(2, "m2")]
    [InlineData(3, "m3")]
    [InlineData(5, "m5")]
    public async Task After_a_reset_an_ordered_queue_continues_there_whatever_a_consumer_holds(long offset, string next)
    {
        foreach (var message in await Broker.PoppedAsync(Ordered, 2)) await Broker.AckedAsync(message);
        var held = await Broker.PoppedAsync(Ordered);
        Assert.Equal(["m2", "m3"], held.Select(static message => message.Text));

        await Broker.CommittedAsync(Group, "orders", 0, offset);
        await Broker.AdvanceAsync(ms: 1);

        Assert.Equal(next, (await Broker.PoppedAsync(Ordered))[0].Text);
        foreach (var message in held) await Broker.AckedAsync(message);
        Assert.Equal(offset, Broker.OffsetOf("orders"));
        Assert.Equal(ResponseCode.PollingTimeout, (await Broker.PopAsync(Ordered)).Code);
    }

    [Fact]
    public async Task Acknowledgements_from_before_a_reset_do_not_undo_it()
    {
        var held = await Broker.PoppedAsync(Ordered, 2);

        await Broker.CommittedAsync(Group, "orders", 0, 0);
        foreach (var message in held) await Broker.AckedAsync(message);

        Assert.Equal("m0", (await Broker.PoppedAsync(Ordered))[0].Text);
    }

    [Fact]
    public async Task A_reset_wakes_a_consumer_that_waits_for_the_queue()
    {
        await Broker.PoppedAsync(Ordered, 2);
        var waiting = Broker.PoppedAsync(Ordered with { PollTime = 60_000 });
        var question = new PollingInfoRequestHeader(Group, "orders", 0).ToExtFields();
        await Eventually.TrueAsync("the pop to wait", async () =>
            (await Broker.InvokeAsync(RequestCode.PollingInfo, question)).ExtFields["pollingNum"] == "1");

        await Broker.CommittedAsync(Group, "orders", 0, 5);

        Assert.Equal("m5", Assert.Single(await waiting).Text);
    }

    private protected override async Task<TestBroker> StartOwnAsync()
    {
        var broker = await TestBroker.StartAsync();
        await broker.CreateGroupAsync();
        await PopTests.FillAsync(broker, 6);
        return broker;
    }
}
