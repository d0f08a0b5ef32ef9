using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests.Popping;

public sealed class PopWaitTests : BrokerTest
{
    [Theory]
    [InlineData(-1)]
    [InlineData(2)]
    public async Task A_pop_waits_for_a_message_in_its_queue(int queueId)
    {
        var waiting = Broker.PopAsync(PopHeader("orders", queueId, pollMs: 20_000));
        await Eventually.TrueAsync("it waits", async () => await PollingAsync(Broker, queueId) == "1");
        await Broker.SentAsync("orders", "m", queueId: 2);

        var response = await waiting;
        Assert.Equal("m", Assert.Single(Read(response)).Text);
        Assert.Equal("0", await PollingAsync(Broker, queueId));
    }

    [Fact]
    public async Task A_pop_whose_time_is_over_says_so()
    {
        var waiting = await WaitingAsync(Broker, PopHeader("orders", pollMs: 200));
        await Broker.AdvanceAsync(ms: 200);
        var response = await waiting;
        Assert.Equal((ResponseCode.PollingTimeout, "NO_MESSAGE_IN_QUEUE"), response.Outcome());
        Assert.Equal("60000", response.ExtFields["invisibleTime"]);
        var late = await Broker.PopAsync(PopHeader("orders", pollMs: 1000) with { BornTime = Broker.NowMs - 2000 });
        Assert.Equal((ResponseCode.PollingTimeout, "the broker[127.0.0.1] pop message is timeout too much"), late.Outcome());
    }

    [Fact]
    public async Task A_filter_is_not_woken_by_what_it_does_not_want()
    {
        var waiting = await WaitingAsync(Broker, PopHeader("orders", pollMs: 60_000) with { Exp = "wanted", ExpType = "TAG" });
        await Broker.SentAsync("orders", "no", properties: TestBroker.Properties(("TAGS", "other")));
        Assert.Equal("1", await PollingAsync(Broker, -1));
        await Broker.SentAsync("orders", "yes", properties: TestBroker.Properties(("TAGS", "wanted")));
        Assert.Equal("yes", Assert.Single(Read(await waiting)).Text);
    }

    [Fact]
    public async Task A_waiting_pop_gets_what_comes_back_from_another()
    {
        await PopTests.FillAsync(Broker, 1);
        await Broker.PoppedAsync(PopHeader("orders", invisibleMs: Brief), 1);
        var waiting = await WaitingAsync(Broker, PopHeader("orders", pollMs: 20_000));
        MessageClock.OfTest.Advance(Brief + GraceMs);
        var again = Assert.Single(Read(await waiting));
        Assert.Equal(("m0", 1), (again.Text, again.Record.ReconsumeTimes));
    }

    [Fact]
    public async Task Each_message_wakes_a_pop_while_any_waits()
    {
        var waiting = Enumerable.Range(0, 5).Select(_ => Broker.PopAsync(PopHeader("orders", max: 1, pollMs: 20_000))).ToList();
        await Eventually.TrueAsync("they wait", async () => await PollingAsync(Broker, -1) == "5");
        for (var i = 0; i < 5; i++) await Broker.SentAsync("orders", $"m{i}", queueId: i % 2);
        var answers = await Task.WhenAll(waiting);
        Assert.Equal(["m0", "m1", "m2", "m3", "m4"], answers.Select(static answer => Assert.Single(Read(answer)).Text).Order());
    }

    [Fact]
    public async Task Too_many_waiting_pops_are_told()
    {
        await using var broker = await PopTests.StartAsync(static o => o with { PopPollingSize = 1 });
        await WaitingAsync(broker, PopHeader("orders", pollMs: 60_000));
        Assert.Equal(ResponseCode.PollingFull, (await broker.PopAsync(PopHeader("orders", pollMs: 5_000))).Code);
    }

    [Fact]
    public async Task A_notification_tells_that_there_is_something_and_takes_nothing()
    {
        await using var broker = await PopTests.StartAsync(static o => o with { PopPollingSize = 1 });
        Assert.Equal("false", (await NotifyAsync(broker, pollMs: 0)).ExtFields["hasMsg"]);
        var waiting = NotifyAsync(broker, pollMs: 20_000);
        await broker.SentAsync("orders", "m", queueId: 1);
        Assert.Equal("true", (await waiting).ExtFields["hasMsg"]);
        Assert.Equal("m", Assert.Single(await broker.PoppedAsync(PopHeader("orders", invisibleMs: Brief), 1)).Text);
        waiting = NotifyAsync(broker, pollMs: 100);
        await broker.AdvanceAsync(ms: 100);
        Assert.Equal("false", (await waiting).ExtFields["hasMsg"]);
        // It comes back, and that is told too. Only one request may wait, so the first answer shows that the other one is held.
        Task<RemotingCommand>[] two = [NotifyAsync(broker, pollMs: 20_000), NotifyAsync(broker, pollMs: 20_000)];
        await Task.WhenAny(two);
        MessageClock.OfTest.Advance(Brief + GraceMs);
        Assert.Equal(["false", "true"], (await Task.WhenAll(two)).Select(static answer => answer.ExtFields["hasMsg"]).Order());
    }

    [Fact]
    public async Task A_notification_with_a_filter_waits_for_a_message_that_the_filter_selects()
    {
        await Broker.SentAsync("orders", "other", properties: TestBroker.Properties(("TAGS", "b")));
        Assert.Equal("true", (await NotifyAsync(Broker, 0)).ExtFields["hasMsg"]);
        Assert.Equal("false", (await NotifyAsync(Broker, 0, "a")).ExtFields["hasMsg"]);
        var waiting = NotifyAsync(Broker, 15_000, "a");
        await Broker.SentAsync("orders", "wanted", properties: TestBroker.Properties(("TAGS", "a")));
        Assert.Equal("true", (await waiting).ExtFields["hasMsg"]);
        Assert.Equal(ResponseCode.SubscriptionParseFailed, (await NotifyAsync(Broker, 0, "||")).Code);
    }

    [Fact]
    public async Task A_look_takes_nothing()
    {
        Assert.Equal(ResponseCode.PullNotFound, (await PeekAsync(Broker)).Code);
        await PopTests.FillAsync(Broker, 3);
        for (var i = 0; i < 2; i++)
        {
            var peeked = await PeekAsync(Broker);
            Assert.Equal((ResponseCode.Success, "FOUND", "3"), (peeked.Code, peeked.Remark, peeked.ExtFields["restNum"]));
            Assert.Equal(["m0", "m1"], Protocol.Messages.MessageRecordCodec.DecodeAll(peeked.Body).Select(TestBroker.Text));
        }

        await Broker.PoppedAsync(PopHeader("orders", max: 2));
        Assert.Equal(["m2"], Protocol.Messages.MessageRecordCodec.DecodeAll((await PeekAsync(Broker)).Body).Select(TestBroker.Text));
    }

    private static Task<RemotingCommand> PeekAsync(TestBroker broker) =>
        broker.InvokeAsync(RequestCode.PeekMessage, new PeekMessageRequestHeader(Group, "orders", -1, 2));

    private static Task<RemotingCommand> NotifyAsync(TestBroker broker, long pollMs, string? tags = null) =>
        broker.InvokeAsync(
            RequestCode.Notification,
            new NotificationRequestHeader
            {
                ConsumerGroup = Group,
                Topic = "orders",
                PollTime = pollMs,
                BornTime = broker.NowMs,
                Exp = tags,
            }.ToExtFields()
        );

    /// <summary>A pop that the broker holds.</summary>
    internal static async Task<Task<RemotingCommand>> WaitingAsync(TestBroker broker, PopMessageRequestHeader header)
    {
        var pop = broker.PopAsync(header);
        await Eventually.TrueAsync("it waits", async () => await PollingAsync(broker, header.QueueId) == "1");
        return pop;
    }

    private static async Task<string?> PollingAsync(TestBroker broker, int queueId) =>
        (await broker.InvokeAsync(RequestCode.PollingInfo, new PollingInfoRequestHeader(Group, "orders", queueId))).ExtFields["pollingNum"];

    private protected override Task<TestBroker> StartOwnAsync() => PopTests.StartAsync();
}
