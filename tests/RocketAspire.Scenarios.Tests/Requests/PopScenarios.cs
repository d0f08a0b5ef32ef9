using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests.Requests;

internal static class PopScenarios
{
    [Scenario(DirectOnly = true)]
    public static async Task A_popped_message_is_hidden_from_others_until_it_is_acknowledged(Scenario scenario)
    {
        Scenario.Require(scenario.Cluster.HasPop, "older than 5.0");
        var topic = await scenario.TopicAsync();
        var group = await scenario.GroupAsync();
        await scenario.SendAsync(topic, "once");
        RemotingCommand? popped = null;
        await scenario.UntilAsync("the message to be popped", async () => (popped = await PopAsync()).Code == ResponseCode.Success);
        var message = Assert.Single(MessageRecordCodec.DecodeAll(popped!.Body));
        Assert.Equal("once", Wire.Text(message));
        var second = await PopAsync();
        Assert.False(
            second.Code == ResponseCode.Success,
            $"popped again: {second.ExtFields["msgOffsetInfo"]}, first as {popped.ExtFields["startOffsetInfo"]}"
        );

        var header = Wire.Read<PopMessageResponseHeader>(popped);
        var broker = scenario.Cluster.BrokerName;
        var ack = new AckMessageRequestHeader
        {
            ConsumerGroup = group,
            Topic = topic,
            ExtraInfo = new PopReceipt(0, header.PopTime, header.InvisibleTime, header.ReviveQid, 0, broker, 0, 0).ToString(),
        };
        await scenario.DemandAsync(RequestCode.AckMessage, ack.ToExtFields());

        Task<RemotingCommand> PopAsync() =>
            scenario.AskAsync(
                RequestCode.PopMessage,
                new PopMessageRequestHeader
                {
                    ConsumerGroup = group,
                    Topic = topic,
                    QueueId = 0,
                    BornTime = Wire.Now,
                    InitMode = 0,
                }.ToExtFields()
            );
    }

    /// <summary>The message "last" returns after the others would have.</summary>
    [Scenario(DirectOnly = true, EngineDefault = "last")]
    public static async Task<string> A_group_skips_to_the_end_while_one_popped_message_is_held_and_one_waits(Scenario scenario)
    {
        var pop = await FilledAsync(scenario, "held", "waiting", "skipped") with { InvisibleTime = 8000 };
        await TakeAsync(scenario, pop with { MaxMsgNums = 1 });
        var header = Wire.Read<PopMessageResponseHeader>(await TakeAsync(scenario, pop with { MaxMsgNums = 1 }));
        var receipt = new PopReceipt(1, header.PopTime, header.InvisibleTime, header.ReviveQid, 0, scenario.Cluster.BrokerName, 0, 1);
        var retry = new ChangeInvisibleTimeRequestHeader
        {
            ConsumerGroup = pop.ConsumerGroup,
            Topic = pop.Topic,
            ExtraInfo = receipt.ToString(),
            Offset = 1,
            InvisibleTime = pop.InvisibleTime,
        };
        await scenario.DemandAsync(RequestCode.ChangeMessageInvisibletime, retry.ToExtFields());
        await scenario.DemandAsync(
            RequestCode.InvokeBrokerToResetOffset,
            new() { ["topic"] = pop.Topic, ["group"] = pop.ConsumerGroup, ["timestamp"] = "-1", ["isForce"] = "true", ["queueId"] = "0" });
        await scenario.SendAsync(pop.Topic, "last");
        await TakeAsync(scenario, pop with { InvisibleTime = 13_000 });
        return await PoppedUntilAsync(scenario, pop, "last");
    }

    [Scenario(DirectOnly = true, EngineDefault = "a b")]
    public static async Task<string> A_group_changes_its_tag_to_b_while_retries_of_a_and_b_wait(Scenario scenario)
    {
        var pop = await FilledAsync(scenario, "a", "b");
        await TakeAsync(scenario, pop with { InvisibleTime = 1000 });
        return await PoppedUntilAsync(scenario, pop with { ExpType = "TAG", Exp = "b" }, "b");
    }

    [Scenario(DirectOnly = true, EngineDefault = "offset 0, backlog 3")]
    public static async Task<string> A_group_pops_three_messages_and_acknowledges_none(Scenario scenario)
    {
        var pop = await FilledAsync(scenario, "a", "b", "c");
        await TakeAsync(scenario, pop);
        // Apache's broker moves the offset in the background. A retry that a second group gets takes it much longer.
        var other = pop with { ConsumerGroup = await scenario.GroupAsync(), InvisibleTime = 1000 };
        for (var i = 0; i < 2; i++) await TakeAsync(scenario, other);
        var offset = await scenario.Admin.Groups.GetOffsetAsync(scenario.Broker, pop.Topic, 0, pop.ConsumerGroup, scenario.Ct);
        var progress = await scenario.Admin.Groups.GetProgressAsync(pop.ConsumerGroup, pop.Topic, scenario.Ct);
        return $"offset {offset}, backlog {progress.Backlog}";
    }

    [Scenario(DirectOnly = true, EngineDefault = "codes 1 and 1")]
    public static async Task<string> A_pop_asks_for_33_messages_or_for_a_missing_queue(Scenario scenario)
    {
        var pop = await FilledAsync(scenario, "a");
        var many = await scenario.AskAsync(RequestCode.PopMessage, (pop with { MaxMsgNums = 33 }).ToExtFields());
        var missing = await scenario.AskAsync(RequestCode.PopMessage, (pop with { QueueId = 1 }).ToExtFields());
        return $"codes {many.Code} and {missing.Code}";
    }

    /// <summary>Returns the pop of a new group from a new topic with these messages. The text of each is also its tag.</summary>
    private static async Task<PopMessageRequestHeader> FilledAsync(Scenario scenario, params string[] texts)
    {
        Scenario.Require(scenario.Cluster.HasPop, "older than 5.0");
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        foreach (var text in texts) await scenario.SendAsync(topic, text, tag: text);
        await scenario.StoredAsync(topic, texts.Length);
        return new() { ConsumerGroup = group, Topic = topic, QueueId = 0 };
    }

    private static async Task<RemotingCommand> TakeAsync(Scenario scenario, PopMessageRequestHeader pop)
    {
        RemotingCommand? answer = null;
        await scenario.UntilAsync("a pop with messages", async () =>
            (answer = await scenario.AskAsync(RequestCode.PopMessage, pop.ToExtFields())).Code == ResponseCode.Success);
        return answer!;
    }

    private static async Task<string> PoppedUntilAsync(Scenario scenario, PopMessageRequestHeader pop, string last)
    {
        var texts = new SortedSet<string>(StringComparer.Ordinal);
        while (!texts.Contains(last))
            texts.UnionWith(MessageRecordCodec.DecodeAll((await TakeAsync(scenario, pop)).Body).Select(Wire.Text));
        return string.Join(' ', texts);
    }
}
