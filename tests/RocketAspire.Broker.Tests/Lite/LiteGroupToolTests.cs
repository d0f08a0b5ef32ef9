using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using static RocketAspire.Broker.Tests.Lite.LiteConsumer;

namespace RocketAspire.Broker.Tests.Lite;

/// <summary>What tools that know only topics and queues see and change of a group that reads lite topics.</summary>
public sealed class LiteGroupToolTests : BrokerTest
{
    [Fact]
    public async Task Statistics_count_the_messages_that_are_not_acknowledged_in_each_queue()
    {
        await SendToAsync(Broker, "a", step: 1, "in queue 0", "in queue 1");
        await SendAsync(Broker, "b", "one", "two", "three");
        Assert.Equal([4, 1, 0, 0], await BacklogAsync(Broker));

        var client = new LiteConsumer(Broker);
        await client.SubscribeAsync("b");
        var popped = await client.PoppedAsync();
        Assert.Equal([4, 1, 0, 0], await BacklogAsync(Broker));
        foreach (var message in popped) await client.AckedAsync(message);
        Assert.Equal([1, 1, 0, 0], await BacklogAsync(Broker));

        var all = await Broker.InvokeAsync(RequestCode.GetBrokerConsumeStats, new ExtFields { { "isOrder", false } });
        Assert.Equal(2, FastJson.Parse(all.Body.Span)["totalDiff"].AsInt64());
        var topics = await Broker.InvokeAsync(RequestCode.QueryTopicsByConsumer, new GroupRequestHeader(Group));
        Assert.Equal([Topic], FastJson.Parse(topics.Body.Span)["topicList"].AsStrings());
        var groups = await Broker.InvokeAsync(RequestCode.QueryTopicConsumeByWho, new TopicRequestHeader(Topic));
        Assert.Equal([Group], FastJson.Parse(groups.Body.Span)["groupList"].AsStrings());
    }

    [Fact]
    public async Task A_reset_moves_the_group_to_that_time_in_each_lite_topic()
    {
        await SendAsync(Broker, "a", "old a");
        await SendAsync(Broker, "b", "old b");
        var between = Broker.NowMs + 1;
        await Broker.AdvanceAsync(ms: 2);
        await SendAsync(Broker, "a", "new a");
        await SendAsync(Broker, "b", "new b");
        var client = new LiteConsumer(Broker);
        await client.SubscribeAsync("a", "b");
        var inHand = await client.PoppedAsync();

        await ResetAsync(Broker, -1, maySkip: false);
        Assert.Equal(4, (await BacklogAsync(Broker))[0]);
        await ResetAsync(Broker, -1, maySkip: true);
        Assert.Equal(0, (await BacklogAsync(Broker))[0]);
        Assert.Equal(ResponseCode.PollingTimeout, (await client.PopAsync()).Code);

        await ResetAsync(Broker, between, maySkip: false);
        foreach (var message in inHand) await client.AckedAsync(message);
        Assert.Equal(["new a", "new b"], (await client.TextsAsync()).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task An_offset_for_one_queue_is_refused_because_it_would_change_nothing()
    {
        var reset = new ResetOffsetRequestHeader(Topic, Group, 0, IsForce: true) { QueueId = 0, Offset = 0 };
        RemotingCommand[] answers =
        [
            await Broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, reset),
            await Broker.InvokeAsync(RequestCode.UpdateConsumerOffset, Commit()),
        ];
        Assert.All(answers, static answer => Assert.Contains("reset it to a time", answer.Remark, StringComparison.Ordinal));

        Assert.True(SubscriptionData.TryBuild(Topic, "*", null, out var subscription));
        await Broker.HeartbeatAsync(Broker.Client, "reads the queues", Group, subscription);
        Assert.Equal(ResponseCode.Success, (await Broker.InvokeAsync(RequestCode.UpdateConsumerOffset, Commit())).Code);

        static ExtFields Commit() => new UpdateConsumerOffsetRequestHeader(Group, Topic, 0, 0).ToExtFields();
    }

    [Fact]
    public async Task A_clone_gets_the_progress_in_the_lite_topics()
    {
        await SendAsync(Broker, "a", "one");
        await ResetAsync(Broker, -1, maySkip: true);
        var clone = new ExtFields { { "srcGroup", Group }, { "destGroup", "clone" }, { "offline", true } };
        Assert.Equal(ResponseCode.Success, (await Broker.InvokeAsync(RequestCode.CloneGroupOffset, clone)).Code);
        var offsets = Broker.Node.Tables.ConsumerOffsets;
        Assert.Equal(Broker.ProgressIn("a"), offsets.Query("clone", Assert.Single(offsets.TopicsOf("clone")), 0));
    }

    private static async Task ResetAsync(TestBroker broker, long time, bool maySkip)
    {
        var header = new ResetOffsetRequestHeader(Topic, Group, time, maySkip);
        await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, header).SucceedsAsync();
    }

    private static async Task<List<long>> BacklogAsync(TestBroker broker)
    {
        var answer = await broker.InvokeAsync(RequestCode.GetConsumeStats, new GetConsumeStatsRequestHeader(Group, null));
        var queues = ConsumeStats.Decode(answer.Body.Span).Queues.OrderBy(static queue => queue.Key.QueueId);
        return [.. queues.Select(static queue => queue.Value.BrokerOffset - queue.Value.ConsumerOffset)];
    }

    private protected override Task<TestBroker> StartOwnAsync() => StartBrokerAsync();
}
