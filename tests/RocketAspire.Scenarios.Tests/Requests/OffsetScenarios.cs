using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests.Requests;

internal static class OffsetScenarios
{
    [Scenario(DirectOnly = true)]
    public static async Task A_groups_place_is_what_it_committed(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var group = await scenario.GroupAsync();
        for (var i = 0; i < 3; i++) await scenario.SendAsync(topic, $"m{i}");
        await scenario.PulledAsync(topic, 3);

        // A group that never committed begins at 0 where the queue's first message is still there.
        Assert.Equal("0", (await QueryAsync()).ExtFields["offset"]);
        await scenario.CommitAsync(group, topic, 2);
        Assert.Equal("2", (await QueryAsync()).ExtFields["offset"]);

        Task<RemotingCommand> QueryAsync() =>
            scenario.DemandAsync(RequestCode.QueryConsumerOffset, new QueryConsumerOffsetRequestHeader(group, topic, 0).ToExtFields());
    }

    [Scenario(DirectOnly = true, EngineDefault = "by a request")]
    public static async Task<string> A_reset_by_time_reaches_a_live_consumer(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var group = await scenario.GroupAsync();
        for (var i = 0; i < 3; i++)
        {
            await scenario.SendAsync(topic, $"m{i}");

            // Each message is of a later millisecond than the one before.
            var sentAt = Wire.Now;
            await scenario.UntilAsync("the clock to go on", () => Wire.Now > sentAt + 1);
        }

        var messages = await scenario.PulledAsync(topic, 3);
        await scenario.CommitAsync(group, topic, 3);
        var told = new Calls(RequestCode.ResetConsumerClientOffset);
        await scenario.HeartbeatAsync(scenario.NewClient(told), "c1", group, topic);
        var answer = await scenario.DemandAsync(
            RequestCode.InvokeBrokerToResetOffset,
            new ResetOffsetRequestHeader(topic, group, messages[1].StoreTimestamp, true).ToExtFields()
        );
        KeyValuePair<MessageQueue, long>[] expected = [new(new(topic, scenario.Cluster.BrokerName, 0), 1)];
        Assert.Equal(expected, QueueOffsetsBody.Decode(answer.Body.Span).Offsets);
        var pull = await scenario.AskAsync(RequestCode.PullMessage, Wire.PullHeader(topic, group, offset: 3).ToExtFields());
        if (pull.Code == ResponseCode.PullOffsetMoved)
        {
            Assert.Equal(1, Wire.Read<PullMessageResponseHeader>(pull).NextBeginOffset);
            return "with its next pull";
        }

        await scenario.UntilAsync("the consumer to be told", () => !told.Seen.IsEmpty);
        Assert.Equal(expected, QueueOffsetsBody.Decode(told.Seen.First().Body.Span).Offsets);
        return "by a request";
    }

    [Scenario(DirectOnly = true)]
    public static async Task An_offset_is_found_by_time(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        await scenario.SendAsync(topic, "x");
        var message = Assert.Single(await scenario.PulledAsync(topic, 1));
        Assert.Equal("0", await SearchAsync(message.StoreTimestamp));
        Assert.Equal("0", await SearchAsync(0));

        async Task<string?> SearchAsync(long time) =>
            (
                await scenario.DemandAsync(RequestCode.SearchOffsetByTimestamp, new SearchOffsetRequestHeader(topic, 0, time).ToExtFields())
            ).ExtFields["offset"];
    }

    [Scenario(DirectOnly = true)]
    public static async Task An_offset_outside_the_queue_is_corrected(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var group = await scenario.GroupAsync();
        await scenario.SendAsync(topic, "x");
        await scenario.PulledAsync(topic, 1);
        var answer = await scenario.AskAsync(RequestCode.PullMessage, Wire.PullHeader(topic, group, offset: 100).ToExtFields());
        var bounds = Wire.Read<PullMessageResponseHeader>(answer);
        Assert.Equal((ResponseCode.PullOffsetMoved, 0L, 1L), (answer.Code, bounds.MinOffset, bounds.MaxOffset));
        Assert.InRange(bounds.NextBeginOffset, 0, 1);
        answer = await scenario.AskAsync(RequestCode.PullMessage, Wire.PullHeader(topic, group, offset: 1).ToExtFields());
        Assert.Equal((ResponseCode.PullNotFound, 1L), (answer.Code, Wire.Read<PullMessageResponseHeader>(answer).NextBeginOffset));
    }
}
