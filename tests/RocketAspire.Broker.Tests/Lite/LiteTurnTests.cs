using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using static RocketAspire.Broker.Tests.Lite.LiteConsumer;

namespace RocketAspire.Broker.Tests.Lite;

public sealed class LiteTurnTests : BrokerTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pop_continues_behind_the_lite_topics_that_the_pop_before_it_has_read(bool takesAll)
    {
        if (takesAll) await CreateGroupAsync(Broker, ("lite.sub.wildcard", "true"));
        string[] names = ["a", "b", "c", "d", "e", "f"];
        foreach (var name in names) await SendAsync(Broker, name, name);
        var client = new LiteConsumer(Broker);
        await client.SubscribeAsync(takesAll ? [] : names);
        var first = await client.PoppedAsync(max: 3);
        foreach (var message in first)
        {
            await client.AckedAsync(message);
            await SendAsync(Broker, message.LiteTopic, "later");
        }

        await client.TellAsync(LiteAction.CompleteAdd, null, takesAll ? [] : names);
        var second = await client.PoppedAsync(max: 3);
        Assert.Equal(names, first.Concat(second).Select(static message => message.Text).Order(StringComparer.Ordinal));
        Assert.Equal(["later", "later", "later"], await client.TextsAsync());
    }

    [Fact]
    public async Task A_lite_topic_that_pops_found_empty_is_read_again_after_whatever_gives_it_messages()
    {
        var (client, other) = (new LiteConsumer(Broker), new LiteConsumer(Broker, "client-2"));
        await SendAsync(Broker, "a", "one", "two");
        await client.SubscribeAsync("quiet");
        await other.SubscribeAsync("a");
        var first = Assert.Single(await other.PoppedAsync(max: 1));
        await client.SubscribeAsync("a");
        await FindsNothingAsync();

        await other.AckedAsync(first);
        await FindsAsync("another client's acknowledgement", "two", acknowledge: false);
        await Broker.AdvanceAsync(ms: 2000);
        await FindsAsync("the end of the invisible time", "two");
        await SendAsync(Broker, "b", "unwanted so far");
        await FindsNothingAsync();
        await client.SubscribeAsync("b");
        await FindsAsync("a subscription", "unwanted so far");
        await SendAsync(Broker, "quiet", "new");
        await FindsAsync("a message", "new");
        await other.TellAsync(LiteAction.PartialAdd, new(LiteStartKind.TailN, 1), "a");
        await FindsAsync("another client's start", "two");
        await client.TellAsync(LiteAction.CompleteAdd, null, "b");
        Broker.Node.Tables.ConsumerOffsets.RemoveGroup(Group);
        await FindsAsync("the removal of the progress", "unwanted so far");

        async Task FindsNothingAsync() => Assert.Equal(ResponseCode.PollingTimeout, (await client.PopAsync()).Code);

        async Task FindsAsync(string cause, string text, bool acknowledge = true)
        {
            var message = Assert.Single(await client.PoppedAsync(invisibleMs: 1000));
            Assert.Equal((cause, text), (cause, message.Text));
            if (acknowledge) await client.AckedAsync(message);
            await FindsNothingAsync();
        }
    }

    [Fact]
    public async Task A_repeated_attempt_gets_the_same_messages_and_a_new_one_waits_for_them()
    {
        await SendAsync(Broker, "a", "one");
        var client = new LiteConsumer(Broker) { AttemptId = "first" };
        await client.SubscribeAsync("a");
        Assert.Equal(["one"], await client.TextsAsync());
        client.AttemptId = "second";
        Assert.Equal(ResponseCode.PollingTimeout, (await client.PopAsync()).Code);
        client.AttemptId = "first";
        Assert.Equal(["one"], await client.TextsAsync());
    }

    [Fact]
    public async Task A_message_comes_again_at_its_own_time_when_a_later_one_is_acknowledged()
    {
        await SendAsync(Broker, "a", "one", "two");
        var client = new LiteConsumer(Broker);
        await client.SubscribeAsync("a");
        var both = await client.PoppedAsync();
        await client.ChangedAsync(both[0], 1000, suspend: false);
        await client.AckedAsync(both[1]);
        await Broker.AdvanceAsync(ms: 2000);
        Assert.Equal("one", (await client.TextsAsync())[0]);
    }

    private protected override Task<TestBroker> StartOwnAsync() => StartBrokerAsync();
}
