using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using static RocketAspire.Broker.Tests.Lite.LiteConsumer;

namespace RocketAspire.Broker.Tests.Lite;

/// <summary>What tools that know only topics and queues see and change of a group that reads lite topics.</summary>
public sealed class LiteGroupToolTests
{
    [Fact]
    public async Task Statistics_count_the_messages_that_are_not_acknowledged_in_each_queue()
    {
        await using var broker = await StartBrokerAsync();
        await SendToAsync(broker, "a", step: 1, "in queue 0", "in queue 1");
        await SendAsync(broker, "b", "one", "two", "three");
        Assert.Equal([4, 1, 0, 0], await BacklogAsync(broker));

        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("b");
        var popped = await client.PoppedAsync();
        Assert.Equal([4, 1, 0, 0], await BacklogAsync(broker));
        foreach (var message in popped) await client.AckedAsync(message);
        Assert.Equal([1, 1, 0, 0], await BacklogAsync(broker));

        var all = await broker.InvokeAsync(RequestCode.GetBrokerConsumeStats, new ExtFields { { "isOrder", false } });
        Assert.Equal(2, FastJson.Parse(all.Body.Span)["totalDiff"].AsInt64());
        var topics = await broker.InvokeAsync(RequestCode.QueryTopicsByConsumer, new GroupRequestHeader(Group).ToExtFields());
        Assert.Equal([Topic], FastJson.Parse(topics.Body.Span)["topicList"].AsStrings());
        var groups = await broker.InvokeAsync(RequestCode.QueryTopicConsumeByWho, new TopicRequestHeader(Topic).ToExtFields());
        Assert.Equal([Group], FastJson.Parse(groups.Body.Span)["groupList"].AsStrings());
    }

    [Fact]
    public async Task A_reset_moves_the_group_to_that_time_in_each_lite_topic()
    {
        await using var broker = await StartBrokerAsync();
        await SendAsync(broker, "a", "old a");
        await SendAsync(broker, "b", "old b");
        var between = broker.NowMs + 1;
        await broker.AdvanceAsync(ms: 2);
        await SendAsync(broker, "a", "new a");
        await SendAsync(broker, "b", "new b");
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("a", "b");
        var inHand = await client.PoppedAsync();

        await ResetAsync(broker, -1, maySkip: false);
        Assert.Equal(4, (await BacklogAsync(broker))[0]);
        await ResetAsync(broker, -1, maySkip: true);
        Assert.Equal(0, (await BacklogAsync(broker))[0]);
        Assert.Equal(ResponseCode.PollingTimeout, (await client.PopAsync()).Code);

        await ResetAsync(broker, between, maySkip: false);
        foreach (var message in inHand) await client.AckedAsync(message);
        Assert.Equal(["new a", "new b"], (await client.TextsAsync()).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task An_offset_for_one_queue_is_refused_because_it_would_change_nothing()
    {
        await using var broker = await StartBrokerAsync();
        var reset = new ResetOffsetRequestHeader(Topic, Group, 0, IsForce: true) { QueueId = 0, Offset = 0 };
        RemotingCommand[] answers =
        [
            await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, reset.ToExtFields()),
            await broker.InvokeAsync(RequestCode.UpdateConsumerOffset, Commit()),
        ];
        Assert.All(answers, static answer => Assert.Contains("reset it to a time", answer.Remark, StringComparison.Ordinal));

        Assert.True(SubscriptionData.TryBuild(Topic, "*", null, out var subscription));
        await broker.HeartbeatAsync(broker.Client, "reads the queues", Group, subscription);
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.UpdateConsumerOffset, Commit())).Code);

        static ExtFields Commit() => new UpdateConsumerOffsetRequestHeader(Group, Topic, 0, 0).ToExtFields();
    }

    [Fact]
    public async Task A_clone_gets_the_progress_in_the_lite_topics()
    {
        await using var broker = await StartBrokerAsync();
        await SendAsync(broker, "a", "one");
        await ResetAsync(broker, -1, maySkip: true);
        var clone = new ExtFields { { "srcGroup", Group }, { "destGroup", "clone" }, { "offline", true } };
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.CloneGroupOffset, clone)).Code);
        var offsets = broker.Node.Tables.ConsumerOffsets;
        Assert.Equal(broker.ProgressIn("a"), offsets.Query("clone", Assert.Single(offsets.TopicsOf("clone")), 0));
    }

    private static async Task ResetAsync(TestBroker broker, long time, bool maySkip)
    {
        var header = new ResetOffsetRequestHeader(Topic, Group, time, maySkip);
        var answer = await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, header.ToExtFields());
        Assert.Equal((ResponseCode.Success, null), (answer.Code, answer.Remark));
    }

    private static async Task<List<long>> BacklogAsync(TestBroker broker)
    {
        var answer = await broker.InvokeAsync(RequestCode.GetConsumeStats, new GetConsumeStatsRequestHeader(Group, null).ToExtFields());
        var queues = ConsumeStats.Decode(answer.Body.Span).Queues.OrderBy(static queue => queue.Key.QueueId);
        return [.. queues.Select(static queue => queue.Value.BrokerOffset - queue.Value.ConsumerOffset)];
    }
}
