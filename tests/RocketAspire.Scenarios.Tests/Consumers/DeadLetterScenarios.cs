using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

internal static class DeadLetterScenarios
{
    [Scenario]
    public static Task Dead_letters_name_their_topic_and_reason(Scenario scenario) => GiveUpAsync(scenario, orderly: false);

    [Scenario]
    public static Task Dead_letters_of_an_orderly_consumer_name_their_topic_and_reason(Scenario scenario) =>
        GiveUpAsync(scenario, orderly: true);

    /// <summary>The copy with the reason has the properties of the delay, which must not delay or redirect it.</summary>
    [Scenario]
    public static async Task Dead_letters_of_a_delayed_message_have_their_reason(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(type: "DELAY");
        var member = await scenario.MemberAsync(topic);
        await scenario.ConsumeAsync(member, static (_, _) => new(ConsumeResult.DeadLetterBecause("too late")));
        var message = scenario.Cluster.HasPop
            ? Message(topic, 0) with { DeliverAfter = TimeSpan.FromSeconds(2) }
            : Message(topic, 0) with { DelayLevel = 1 };
        await (await scenario.ProducerAsync()).SendAsync(message, scenario.Ct);
        var dead = Assert.Single(await ReadAsync(scenario, member.Group, 1));
        Assert.Equal((topic, "too late"), (dead.OriginalTopic, dead.DeadLetterReason));
    }

    /// <summary>The consumer can attach the exception only if it can read from the broker which attempt is the last.</summary>
    [Scenario]
    public static async Task<string> Dead_letters_name_their_reason_under_the_limit_of_their_group(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var group = await scenario.GroupAsync(static config => config with { RetryMaxTimes = 1 });
        var member = scenario.Connect(new RocketMQConsumerOptions { Group = group, Subscriptions = [topic] });
        await scenario.ConsumeAsync(member, static (message, _) =>
            throw new InvalidOperationException($"attempt {message.ReconsumeTimes + 1}"));
        await (await scenario.ProducerAsync()).SendAsync(Message(topic, 0), scenario.Ct);
        return Assert.Single(await ReadAsync(scenario, group, 1)).DeadLetterReason ?? "no reason";
    }

    [Scenario]
    public static Task Dead_letters_keep_their_identity_when_their_reader_retries(Scenario scenario) => RetryAsync(scenario, pops: false);

    [Scenario]
    public static Task<string> Dead_letters_keep_their_identity_when_a_popping_reader_retries(Scenario scenario) =>
        PopScenarios.OrUnsupportedAsync(() => RetryAsync(scenario, pops: true));

    /// <summary>Consumes the dead letters of a group, and returns them in the order of their bodies.</summary>
    public static async Task<RocketMQReceivedMessage[]> ReadAsync(Scenario scenario, string group, int count)
    {
        var topic = TopicNames.Dlq(group);
        await scenario.UntilAsync(topic, async () => await scenario.Admin.GetRouteAsync(topic, scenario.Ct) is not null);
        await scenario.StoredAsync(topic, count);
        var inbox = await scenario.ConsumeAsync(await scenario.MemberAsync(topic) with { ConsumeFromWhere = ConsumeFromWhere.FirstOffset });
        return [.. (await inbox.DistinctAsync(count)).OrderBy(Clients.Text, StringComparer.Ordinal)];
    }

    private static async Task RetryAsync(Scenario scenario, bool pops)
    {
        var topic = await scenario.TopicAsync();
        var member = await scenario.MemberAsync(topic);
        await scenario.ConsumeAsync(member, static (_, _) => new(ConsumeResult.DeadLetter));
        var sent = await (await scenario.ProducerAsync()).SendAsync(Message(topic, 0), scenario.Ct);
        var letter = Assert.Single(await ReadAsync(scenario, member.Group, 1));

        var calls = new ConcurrentQueue<RocketMQReceivedMessage>();
        await scenario.ConsumeAsync(await scenario.MemberAsync(letter.Topic) with { Pop = pops }, (message, _) =>
        {
            calls.Enqueue(message);
            return new(calls.Count < 3 ? ConsumeResult.RetryAtLevel(1) : ConsumeResult.Success);
        });

        await scenario.UntilAsync("two retries", () => calls.Count >= 3);
        Assert.All(calls, call => Assert.Equal(
            (letter.Topic, topic, sent.MessageId, letter.Properties[MessageProperties.OriginMessageId]),
            (call.Topic, call.OriginalTopic, call.ToMessage().MessageId, call.Property(MessageProperties.OriginMessageId))));
    }

    private static async Task GiveUpAsync(Scenario scenario, bool orderly)
    {
        var topic = await scenario.TopicAsync();
        var member = await scenario.MemberAsync(topic) with
        {
            MaxReconsumeTimes = 1,
            Orderly = orderly,
            SuspendTime = TimeSpan.FromMilliseconds(20),
        };
        await scenario.ConsumeAsync(member, static (message, _) => message.Number() switch
        {
            0 => new(ConsumeResult.DeadLetterBecause("no\u0001stock 库存")),
            1 => new(ConsumeResult.DeadLetter),
            _ => throw new InvalidOperationException($"attempt {message.ReconsumeTimes + 1}"),
        });
        var producer = await scenario.ProducerAsync();
        var sent = await AtOnceAsync(3, i => producer.SendAsync(Message(topic, i), scenario.Ct));
        var dead = await ReadAsync(scenario, member.Group, 3);
        Assert.Equal(["no stock 库存", null, "InvalidOperationException: attempt 2"], dead.Select(static one => one.DeadLetterReason));
        Assert.Equal(sent.Select(static result => result.MessageId), dead.Select(static one => one.MessageId));
        Assert.All(dead, one => Assert.Equal((topic, topic, 0), (one.OriginalTopic, one.ToMessage().Topic, one.UserProperties.Count)));
    }
}
